import { defineApp } from "seedquake/app";
import service from "./service.app.js";

export default defineApp({
  roles: { counter: { entry: "./snapshot.js" }, backup: { entry: "./backup.js", nodes: 2 } },
  operate: service.operate,
});
