/** Validates the fields with which a saved plan directs jobs and hazards. A mistake in them would replay another test than the one meant. */

import { z } from "zod";

const count = (example: number) => z.int({ error: `expected a whole number from 1, such as ${example}` }).min(1);

const advance = z.union([z.strictObject({ table: z.string(), column: z.string() }), z.strictObject({ seconds: z.number() })], {
  error: "expected { table: holds, column: expires_at } or { seconds: 3900 }",
});

export const callSchema = z.looseObject({
  job: z
    .strictObject(
      {
        source: z.enum(["queue", "timer", "cron", "response"], { error: "expected queue, timer, cron or response" }),
        node: z.string({ error: "expected the name of a node" }).optional(),
        anyLine: z.boolean({ error: "expected true or false" }).optional(),
        advance: advance.optional(),
      },
      { error: "expected a mapping with the key source, and optionally node, anyLine and advance" },
    )
    .optional(),
  pending: z.string({ error: "expected an operation, such as POST /orders" }).optional(),
  retryOf: z.string({ error: "expected the id of an earlier operation, such as o1" }).optional(),
  event: count(1).optional(),
  copies: count(10).optional(),
  checksSkew: z.boolean({ error: "expected true or false" }).optional(),
  readOnly: z.boolean({ error: "expected true or false" }).optional(),
});
