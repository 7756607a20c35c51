/** What the MongoDB client needs. */

import type { Needs } from "../needs.ts";

export const needs = {
  drivers: { mongodb: "6.3.0" },
  server: {
    version: {
      kind: "version",
      what: "a server that its driver supports: MongoDB 3.6 or later with mongodb@6.3, and a later one with later drivers",
      sign: /wire.version/,
    },
    login: {
      kind: "right",
      what: "a user and a password that the server accepts in `authSource`, or else in the database of the path",
      sign: /\bAuthenticationFailed\b|\bUserNotFound\b|MongoMissingCredentialsError/,
    },
    collection: { kind: "right", what: "a user with the role `readWrite` on the database", sign: /\bUnauthorized\b/ },
  },
} as const satisfies Needs;
