import { createServer } from "node:http";
import { betterAuth } from "better-auth";
import { toNodeHandler } from "better-auth/node";
import { options } from "./auth.mjs";

createServer(toNodeHandler(betterAuth(options))).listen(3000, "127.0.0.1");
