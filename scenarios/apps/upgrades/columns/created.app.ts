import { defineApp } from "seedquake/app";
import { itemsAfter } from "./items.ts";

export default defineApp(itemsAfter());
