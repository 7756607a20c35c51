import { pbkdf2Sync, scrypt } from "node:crypto";
import { promisify } from "node:util";
import bcrypt from "bcryptjs";
import { jwtVerify, SignJWT } from "jose";
import jwt from "jsonwebtoken";
import { nanoid } from "nanoid";
import { v7 } from "uuid";
import { finish } from "./probe.js";

const key = pbkdf2Sync(await promisify(scrypt)("password", "salt", 32), "salt", 2, 32, "sha256");
const token = await new SignJWT({ sub: "me" }).setProtectedHeader({ alg: "HS256" }).setExpirationTime("1h").sign(key);
console.log(token, nanoid(), v7());
finish(
  jwt.verify(token, key).sub,
  (await jwtVerify(token, key)).payload.sub,
  await bcrypt.compare("a", await bcrypt.hash("a", 4)),
);
