/** What the etcd client needs. */

import type { Needs } from "../needs.ts";

export const needs = {
  drivers: {},
  server: {
    version: {
      kind: "version",
      what: "etcd 3.3 or later with `enable-grpc-gateway`, or the port that has it",
      sign: /status.404/,
    },
    login: {
      kind: "right",
      what: "a user and a password that the server accepts, if it has authentication",
      sign: /etcdserver: (?:authentication.failed|user.name.is.empty)/,
    },
    commonName: { kind: "right", what: "a certificate without a common name, if it has authentication", sign: /CommonName/ },
    keys: { kind: "right", what: "a role with `readwrite` on the prefix of its keys", sign: /etcdserver: permission/ },
  },
} as const satisfies Needs;
