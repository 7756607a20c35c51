/** What the Redis client needs. */

import type { Needs } from "../needs.ts";

export const needs = {
  drivers: { ioredis: "5.2.5" },
  server: {
    protectedMode: { kind: "setting", what: "a password or `protected-mode no`", sign: /\bDENIED\b/ },
    login: {
      kind: "right",
      what: "a password that the server accepts, and `sentinelPassword` if the Sentinels have their own",
      sign: /\b(?:WRONGPASS|NOAUTH)\b|ERR.invalid.password/,
    },
    commands: {
      kind: "right",
      what: "the ACL rules `~*seedquake:* +@read +@write +@connection +eval +wait +info`, of which `wait=off` spares the last two",
      sign: /\bNOPERM\b/,
    },
  },
} as const satisfies Needs;
