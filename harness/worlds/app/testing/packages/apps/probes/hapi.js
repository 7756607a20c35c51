import hapi from "@hapi/hapi";
import { finish } from "./probe.js";

const server = hapi.server({ port: 0, host: "127.0.0.1" });
server.route({ method: "POST", path: "/", handler: (request) => request.payload });
await server.start();
const body = "x".repeat(5_000);
const echo = await (await fetch(server.info.uri, { method: "POST", body })).text();
// A printed line is cut long before 5,000 characters.
finish(echo.length, echo === body);
