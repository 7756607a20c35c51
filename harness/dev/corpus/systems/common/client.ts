/**
 * The client of every driver. A request is one line: `put KEY VALUE`, `scan`, or the name of a maintenance operation. A response is `ok`
 * with a tab before each value, `no` if the request had no effect, or the text of an error.
 */

import { type Asked, NotDone } from "seedquake/app";
import { exchange } from "./exchange.ts";

export interface Operation {
  readonly f: string;
  readonly [field: string]: unknown;
}

/** Returns the values of the response. @throws NotDone if the server refuses the request */
export async function request(host: string, line: string, signal: AbortSignal): Promise<string[]> {
  const response = await exchange(host, `${line}\n`, signal, (text) => text.endsWith("\n"));
  const [status, ...values] = response.slice(0, -1).split("\t");
  if (status === "no") throw new NotDone("the request was refused");
  if (status !== "ok") throw new Error(status);
  return values;
}

/** Performs an operation of `records` on the first server, or one of `register` if the scenario sets WORKLOAD to that. */
export async function operate(op: Operation, { servers, signal }: Asked): Promise<unknown> {
  const host = servers[0]!;
  if (op.f === "read") {
    const values = (await request(host, "scan", signal)).map(Number);
    return process.env["WORKLOAD"] === "register" ? (values[0] ?? null) : values;
  }
  if (op.f === "append") await request(host, `put r${op["value"]} ${op["value"]}`, signal);
  else if (op.f === "write") await request(host, `put x ${op["value"]}`, signal);
  else await request(host, op.f, signal);
  return undefined;
}
