/** What the NATS client needs. */

import type { Needs } from "../needs.ts";

export const needs = {
  drivers: { "@nats-io/transport-node": "3.0.0", "@nats-io/jetstream": "3.0.0" },
  server: {
    version: { kind: "version", what: "NATS 2.2 or later" },
    tls: { kind: "setting", what: "a `tls` block if the string demands TLS", sign: /support.'tls'/ },
    plainText: { kind: "setting", what: "the scheme `tls` if the server demands TLS" },
    login: { kind: "right", what: "a user and a password, or a token, that the server accepts", sign: /AuthorizationError/ },
    subjects: {
      kind: "right",
      what: "to publish to `$JS.API.>` and the subjects below the stream's name, and to subscribe to `_INBOX.>`",
      sign: /PermissionViolationError/,
    },
    jetStream: { kind: "setting", what: "JetStream on each server, and for its account", sign: /JetStreamNotEnabled|\b10039\b/ },
  },
} as const satisfies Needs;
