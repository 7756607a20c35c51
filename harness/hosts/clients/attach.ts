/** Adds the functions of a built-in client to an app. This runs inside the simulated client process. */

import type { App, Operation, OperationContext } from "../common/define.ts";
import type { ClientFunctions, OwnOperation, Target } from "./client.ts";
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
  readonly isPasswordUser?: ConnectionString["isPasswordUser"];
}

export function targetOf({ ports, port, isPasswordUser, ...rest }: PlainTarget): Target {
  const target: Target = { ...rest, portOf: (server) => (Object.hasOwn(ports, server) ? ports[server]! : port) };
  return { ...target, mayBeUser: isPasswordUser === true && target.password !== undefined };
}

/** The session of a client that has `learn`. `own` is the result of the app's `setup`. */
interface Session {
  readonly own: unknown;
  readonly learned: unknown;
}

/** The client is created at its first use, so none of its code runs while the app is only described. */
export function attachClient(app: App, drivers: Readonly<Record<string, unknown>>, learns = false): App {
  let target: Target | undefined;
  let created: ClientFunctions | undefined;
  const ownTarget = (): Target =>
    (target ??= targetOf({ ...JSON.parse(process.env[targetVariable]!), hasOwnOperate: app.operate !== undefined }));
  function functions(): ClientFunctions {
    if (created !== undefined) return created;
    const client = clientOf(ownTarget().scheme)!;
    const own = client.create(drivers as never, ownTarget());
    created = { ...own, ready: explainingStart(client, ownTarget(), own.ready) };
    return created;
  }
  /** An app's own `operate` performs the maintenance that the app lists. */
  function operate(op: Operation, asked: OperationContext): unknown {
    const isOwn = app.operate !== undefined && app.maintenance?.includes(op.f) === true;
    const builtIn = op["maintenance"] === true && !isOwn ? clientOf(ownTarget().scheme)!.maintenance?.[op.f] : undefined;
    if (builtIn !== undefined) return builtIn.perform({ ...asked, drivers: drivers as never, target: ownTarget() }, op);
    if (app.operate !== undefined) {
      functions().onOwnOperation?.(asked as OwnOperation);
      return app.operate(op, asked);
    }
    return functions().operate(op, learns ? { ...asked, learned: (asked.session as Session | undefined)?.learned } : asked);
  }
  const setup: NonNullable<App["setup"]> = async (asked): Promise<Session> => {
    const first = asked.first as Session | undefined;
    const own = await app.setup?.({ ...asked, first: first?.own });
    return { own, learned: first?.learned ?? (await functions().learn?.(asked)) };
  };
  return {
    ...app,
    ...(learns && app.operate === undefined && { setup }),
    ready: app.ready ?? ((asked) => functions().ready(asked)),
    connect: (server, asked) => functions().connect(server, asked),
    operate,
    status: app.status ?? ((server, asked) => functions().status(server, asked)),
  };
}
