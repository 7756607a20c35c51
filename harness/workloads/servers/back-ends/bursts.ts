/** Generates the bursts of the back-end workloads: all clients repeatedly send requests at almost the same time, to provoke races. */

import * as fc from "fast-check";
import { z } from "zod";
import type { Model } from "../../../check/model.ts";
import { formatData } from "../../../text/data.ts";
import { checkTimed, type Timed, timed, withinUs } from "../../timed.ts";
import type { Op, Workload } from "../../workload.ts";

/** The operations of a burst begin this close to each other. A request to a database takes a few ms. */
const spreadUs = 3_000;

export interface Bursts<Input extends Op> {
  readonly name: string;
  readonly doc: string;
  /** `number` counts operations, and `burst` bursts, both from 1. `size` is that of a burst. `choice` is sampled from 0 to 59. */
  operation(generated: Readonly<Record<"number" | "burst" | "size" | "choice", number>>): Input;
  /** What shows the whole state at the end. */
  readonly read: Input;
  /** An operation without its response: "buy 2". */
  words(op: Input): string;
  readonly model?: Model<unknown, Input, unknown>;
}

export function inBursts<Input extends Op>({ name, doc, operation, read, words, model }: Bursts<Input>): Workload<Timed> {
  const describe = (op: Op, result: unknown): string =>
    `${words(op as Input)}${result === undefined ? "" : ` -> ${result === null ? "ok" : formatData(result)}`}`;
  return {
    name,
    doc,
    schema: z.strictObject(timed),
    withinUs,
    check: checkTimed,
    draw(settings, clients) {
      const { operations } = settings;
      const [bursts, lastUs] = [Math.ceil(operations / clients.length), withinUs(settings)];
      const one = fc.tuple(fc.nat({ max: Math.min(spreadUs, Math.floor(lastUs / bursts)) }), fc.nat({ max: 59 }));
      return fc.array(one, { minLength: operations, maxLength: operations, size: "max" }).map((list) =>
        list
          .map(([afterUs, choice], i) => {
            const burst = Math.floor(i / clients.length);
            const atUs = Math.floor((burst * lastUs) / bursts) + afterUs;
            return {
              client: clients[i % clients.length]!,
              atUs,
              op: operation({ number: i + 1, burst: burst + 1, size: clients.length, choice }),
            };
          })
          .sort((a, b) => a.atUs - b.atUs)
          .map((planned, i) => ({ id: `o${i + 1}`, ...planned })),
      );
    },
    probes: () => [read],
    ...(model && { model: { ...model, describe } as Model<unknown, Op, unknown> }),
    simpler: () => [],
    history: ({ f, replica: _replica, ...fields }, result) => ({ f, value: result ?? fields, ok: true }),
    describe,
  };
}
