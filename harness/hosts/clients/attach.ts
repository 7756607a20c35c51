/** Adds the functions of a built-in client to an app. This runs inside the simulated client process. */

import type { App } from "../common/define.ts";
import type { ClientFunctions, Target } from "./client.ts";
import type { ConnectionString } from "./connection-string.ts";
import { explainingStart } from "./first-start.ts";
import { clientOf } from "./index.ts";

/** The variable in which a client process gets its `PlainTarget` as JSON. That has the password and private keys, so it is in no bundle. */
export const targetVariable = "SEEDQUAKE_CONNECT";

export interface PlainTarget extends Omit<Target, "portOf"> {
  /** By the names of the servers. */
  readonly ports: Readonly<Record<string, number>>;
  /** That of any other server. */
  readonly port: number;
  readonly earlyReading?: ConnectionString["earlyReading"];
}

export function targetOf({ ports, port, earlyReading, ...rest }: PlainTarget): Target {
  const target: Target = { ...rest, portOf: (server) => (Object.hasOwn(ports, server) ? ports[server]! : port) };
  if (!target.isEarly) return target;
  return {
    ...target,
    path: earlyReading?.path ?? target.path,
    ...(earlyReading?.isPasswordUser && { user: target.password, password: undefined }),
    // sslmode=prefer was accepted, and never tried.
    tls: target.tls?.mode === "require" ? target.tls : undefined,
  };
}

/** The client is created at its first use, so none of its code runs while the app is only described. */
export function attachClient(app: App, drivers: Readonly<Record<string, unknown>>): App {
  let created: ClientFunctions | undefined;
  function functions(): ClientFunctions {
    if (created !== undefined) return created;
    const target = targetOf(JSON.parse(process.env[targetVariable]!));
    const client = clientOf(target.scheme)!;
    const own = client.create(drivers as never, target);
    created = target.isEarly ? own : { ...own, ready: explainingStart(client, target, own.ready) };
    return created;
  }
  return {
    ...app,
    ready: app.ready ?? ((asked) => functions().ready(asked)),
    connect: (server, asked) => functions().connect(server, asked),
    operate: app.operate ?? ((op, asked) => functions().operate(op, asked)),
    status: app.status ?? ((server, asked) => functions().status(server, asked)),
  };
}
