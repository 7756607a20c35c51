// Not among the probes, as only the simulated network has these hosts.
import { createServer } from "node:https";
import axios from "axios";
import got from "got";
import ky from "ky";
import nodeFetch from "node-fetch";
import Stripe from "stripe";
import superagent from "superagent";
import undici from "undici";
import { finish, listen } from "./probes/probe.js";

await listen(createServer((request, response) => (request.url === "/" ? request.pipe(response) : response.end('{"id":"pi_1"}'))));
const url = "https://shop.example/";
const post = { method: "POST", body: "hi" };
finish(
  (await axios.post(url, "hi", { timeout: 30_000, proxy: false })).data,
  (await got(url, post)).body,
  await ky(url, post).text(),
  await (await nodeFetch(url, post)).text(),
  (await superagent.post(url).send("hi")).status,
  await (await undici.request(url, post)).body.text(),
  await (await undici.fetch(url, post)).text(),
  (await new Stripe("no key").paymentIntents.create({ amount: 1, currency: "usd" })).id,
);
