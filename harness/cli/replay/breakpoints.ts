/** Makes an attached debugger pause on the first line of the next handler that a protocol runs. */

import { Session } from "node:inspector";
import type { Context, Node, NodeId, Protocol } from "../../protocol.ts";
import { type Catalogue, worldOf } from "../../scenario/catalogue.ts";

const handlers = [
  "onStart",
  "onRequest",
  "onMessage",
  "onTimer",
  "onOrder",
  "onMembershipChange",
  "onConnect",
  "onDisconnect",
] as const satisfies readonly (keyof Node)[];

/** For apps and programs, whose nodes are seedquake's own code. Compiled from text, so that a debugger shows the comment. */
const pauseHere = new Function(
  "// The event of this moment is handled next. Set breakpoints in your code, and continue.\ndebugger;",
) as () => void;

/** `watched` is the catalogue to run with. `pause` is called during the run, just before the handler. */
export function watchHandlers(catalogue: Catalogue): { readonly watched: Catalogue; readonly pause: () => void } {
  const nodes = new Map<NodeId, Node>();
  const remembering =
    <Ctx extends Context, Rest extends unknown[]>(create: (ctx: Ctx, ...rest: Rest) => Node) =>
    (ctx: Ctx, ...rest: Rest): Node => {
      const node = create(ctx, ...rest);
      nodes.set(ctx.id, node);
      return node;
    };
  const watch = <System extends Pick<Protocol, "create" | "createClient">>(system: System): System => ({
    ...system,
    create: remembering(system.create.bind(system)),
    ...(system.createClient && { createClient: remembering(system.createClient.bind(system)) }),
  });
  const protocols = catalogue.protocols.map((protocol) =>
    worldOf(protocol).runs === "protocol" ? { ...watch(protocol), mutants: protocol.mutants.map(watch) } : protocol,
  );
  return {
    watched: { ...catalogue, protocols },
    pause() {
      const functions = [...nodes.values()].flatMap((node) => handlers.flatMap((name) => node[name] ?? []));
      if (functions.length === 0) pauseHere();
      else breakOnce(new Set(functions));
    },
  };
}

/** Sets a breakpoint on each function, and removes them all at the first pause. A session in this thread responds synchronously. */
function breakOnce(functions: ReadonlySet<object>): void {
  const session = new Session();
  session.connect();
  session.post("Debugger.enable");
  const breakpoints: string[] = [];
  // The protocol refers to an object only by an id, which evaluating an expression gives.
  const name = "seedquakeHandler";
  for (const value of functions) {
    Reflect.set(globalThis, name, value);
    session.post("Runtime.evaluate", { expression: name }, (_error, { result: { objectId } }) => {
      session.post("Debugger.setBreakpointOnFunctionCall", { objectId }, (error, result) => {
        // Closures of one function share their breakpoint, so all but the first are refused.
        if (error === null) breakpoints.push((result as { readonly breakpointId: string }).breakpointId);
      });
    });
  }
  Reflect.deleteProperty(globalThis, name);
  session.once("Debugger.paused", () => {
    for (const breakpointId of breakpoints) session.post("Debugger.removeBreakpoint", { breakpointId });
  });
}
