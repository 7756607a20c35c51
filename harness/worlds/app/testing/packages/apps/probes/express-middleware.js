import { createServer } from "node:http";
import compression from "compression";
import express from "express";
import session from "express-session";
import morgan from "morgan";
import multer from "multer";
import { finish, listen } from "./probe.js";

const app = express()
  .set("view engine", "ejs")
  .set("views", `${import.meta.dirname}/views`);
app.use(
  morgan("combined"),
  compression({ threshold: 0 }),
  session({ secret: "s", resave: false, saveUninitialized: true }),
  express.static("uploads"),
);
app.get("/page", (request, response) => {
  request.session.visits = (request.session.visits ?? 0) + 1;
  response.render("page", request.session);
});
app.post("/", multer({ dest: "uploads" }).single("file"), (request, response) => response.send(request.file.filename));
const url = await listen(createServer(app));
const cookie = (await fetch(`${url}/page`)).headers.get("set-cookie");
const body = new FormData();
body.set("file", new Blob(["contents"]));
const name = await (await fetch(url, { method: "POST", body })).text();
finish(await (await fetch(`${url}/page`, { headers: { cookie } })).text(), await (await fetch(`${url}/${name}`)).text());
