import { createServer } from "node:http";
import axios from "axios";
import got from "got";
import ky from "ky";
import nodeFetch from "node-fetch";
import superagent from "superagent";
import undici from "undici";
import { finish, listen } from "./probe.js";

const url = await listen(createServer((request, response) => request.pipe(response)));
const post = { method: "POST", body: "hi" };
finish(
  (await axios.post(url, "hi", { timeout: 30_000, proxy: false })).data,
  (await got(url, post)).body,
  await ky(url, post).text(),
  await (await nodeFetch(url, post)).text(),
  (await superagent.post(url).send("hi")).status,
  await (await undici.request(url, post)).body.text(),
  await (await undici.fetch(url, post)).text(),
);
