import autoload from "@fastify/autoload";
import fastify from "fastify";
import { finish } from "./probe.js";

const app = fastify({ logger: true }).register(autoload, { dir: `${import.meta.dirname}/routes` });
const url = await app.listen({ port: 0, host: "127.0.0.1" });
finish(await (await fetch(`${url}/hello`)).json(), (await app.inject("/hello")).json());
