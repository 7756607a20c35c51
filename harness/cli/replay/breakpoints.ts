/** Makes an attached debugger pause in the user's code: in the next handler of a protocol, or at the next statement of an app. */

import { type Debugger, Session } from "node:inspector";
import { fileURLToPath } from "node:url";
import { endOfWrapper, isOwnProgramFile, ownLinesOfBundle } from "../../hosts/nodejs/places.ts";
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

/** V8's time to set and remove breakpoints grows with the cube of their number in one function, which can be a whole bundle. */
const maxPerFunction = 100;

export interface Pausing {
  /** The catalogue to run with. */
  readonly watched: Catalogue;
  /** Called during the run, just before the event of the moment. */
  pause(): void;
  /** Called when a run ends. Removes the breakpoints that were never reached. */
  cancel(): void;
  hasPaused(): boolean;
}

export function watchHandlers(catalogue: Catalogue): Pausing {
  const nodes = new Map<NodeId, Node>();
  const breakpoints = new Breakpoints();
  const breakInHandlers = (node: Node): void => {
    for (const handler of handlers.flatMap((name) => node[name] ?? [])) breakpoints.setOnFunction(handler);
  };
  const remembering =
    <Ctx extends Context, Rest extends unknown[]>(create: (ctx: Ctx, ...rest: Rest) => Node) =>
    (ctx: Ctx, ...rest: Rest): Node => {
      const node = create(ctx, ...rest);
      nodes.set(ctx.id, node);
      if (breakpoints.isWaiting) breakInHandlers(node);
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
      breakpoints.start();
      for (const node of nodes.values()) breakInHandlers(node);
    },
    cancel: () => breakpoints.clear(),
    hasPaused: () => breakpoints.wasReached,
  };
}

/** Breakpoints that are all removed at the first pause. A session in this thread responds synchronously. */
class Breakpoints {
  isWaiting = false;
  wasReached = false;
  private readonly session = new Session();

  /** Sets breakpoints in the files of apps, including those that are loaded later. */
  start(): void {
    const { session } = this;
    this.isWaiting = true;
    session.connect();
    session.on("Debugger.scriptParsed", ({ params }) => {
      const file = params.url.startsWith("file:") ? fileURLToPath(params.url) : params.url;
      if (isOwnProgramFile(file)) this.setInScript(params, file);
    });
    session.once("Debugger.paused", () => {
      this.wasReached = true;
      this.clear();
    });
    session.post("Debugger.enable");
  }

  clear(): void {
    if (this.isWaiting) this.session.post("Debugger.disable");
    this.isWaiting = false;
  }

  setOnFunction(handler: object): void {
    // The inspector refers to an object only by an id, which evaluating an expression gives.
    const name = "seedquakeHandler";
    Reflect.set(globalThis, name, handler);
    this.session.post("Runtime.evaluate", { expression: name }, (_error, { result: { objectId } }) => {
      // Closures of one function share their breakpoint, so all but the first are refused.
      this.session.post("Debugger.setBreakpointOnFunctionCall", { objectId }, () => {});
    });
    Reflect.deleteProperty(globalThis, name);
  }

  private setInScript({ scriptId, endLine }: Debugger.ScriptParsedEventDataType, file: string): void {
    let columnNumber = 0;
    this.session.post("Debugger.getScriptSource", { scriptId }, (error, result) => {
      if (error === null) columnNumber = Math.max(0, result.scriptSource.indexOf(endOfWrapper));
    });
    // The last two lines have the rest of the wrapper: see hosts/nodejs/modules/code.ts.
    for (const [first, last] of ownLinesOfBundle(file) ?? [[0, endLine - 2]])
      this.setInRange(
        { scriptId, lineNumber: first, columnNumber: first === 0 ? columnNumber : 0 },
        { scriptId, lineNumber: last + 1, columnNumber: 0 },
      );
  }

  /** At the first positions of every function, and not only at its start, since an app may also continue after an `await`. */
  private setInRange(start: Debugger.Location, end: Debugger.Location): void {
    const keyOf = ({ lineNumber, columnNumber }: Debugger.Location): string => `${lineNumber}:${columnNumber}`;
    const seen = new Set<string>();
    for (const first of this.positions({ start, end })) {
      if (seen.has(keyOf(first))) continue;
      const own = [first, ...this.positions({ start: first, end, restrictToFunction: true })];
      for (const [i, location] of own.entries()) {
        if (i < maxPerFunction && !seen.has(keyOf(location))) this.session.post("Debugger.setBreakpoint", { location }, () => {});
        seen.add(keyOf(location));
      }
    }
  }

  private positions(range: Debugger.GetPossibleBreakpointsParameterType): Debugger.BreakLocation[] {
    const positions: Debugger.BreakLocation[] = [];
    for (let start: Debugger.Location | undefined = range.start; start !== undefined;) {
      const before = positions.length;
      this.session.post("Debugger.getPossibleBreakpoints", { ...range, start }, (error, result) => {
        if (error === null) positions.push(...result.locations);
      });
      // V8 returns at most 1,000 positions at once.
      const last: Debugger.BreakLocation | undefined = positions[before + 999];
      start = last && { ...last, columnNumber: (last.columnNumber ?? 0) + 1 };
    }
    return positions;
  }
}
