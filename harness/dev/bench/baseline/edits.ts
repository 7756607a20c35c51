/** Changes a protocol as a commit would. */

import type { Context, Node, Protocol } from "../../../protocol.ts";

export type Class = { readonly prototype: object };
type Create = (ctx: Context) => Node;

/**
 * Moves the methods of a mutant's class into the class that it extends. The protocol's own `create` then has the bug, together with any
 * that was added before. Returns a function that undoes it.
 */
export function addBug({ prototype }: Class): () => void {
  const parent: object = Object.getPrototypeOf(prototype);
  let base = parent;
  while (Reflect.ownKeys(base).length === 1) base = Object.getPrototypeOf(base);
  const before: PropertyDescriptorMap = Object.getOwnPropertyDescriptors(base);
  // `super` in the moved methods must still reach the methods that they replace.
  Object.setPrototypeOf(prototype, Object.create(Object.getPrototypeOf(base), before));
  const { constructor: _, ...methods } = Object.getOwnPropertyDescriptors(prototype);
  Object.defineProperties(base, methods as PropertyDescriptorMap);
  return () => {
    for (const name of Object.keys(methods)) if (!Object.hasOwn(before, name)) Reflect.deleteProperty(base, name);
    Object.defineProperties(base, before);
    Object.setPrototypeOf(prototype, parent);
  };
}

function overriding<Target extends object>(target: Target, members: Partial<Target>): Target {
  return new Proxy(target, {
    get(_, key) {
      const value: unknown = Reflect.get(key in members ? members : target, key);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
}

function withType(message: unknown, rename: (type: string) => string): unknown {
  const { type } = Object(message) as { readonly type?: unknown };
  return typeof type === "string" ? { ...(message as object), type: rename(type) } : message;
}

const beat = "keep-alive";

/** Edits that add no bug and fix none. */
export const harmlessEdits = {
  "renamed messages and a log line"(ctx: Context, create: Create): Node {
    const renamed = (message: unknown): unknown => withType(message, (type) => `${type}V2`);
    const node = create(
      overriding(ctx, {
        send: (to, message) => ctx.send(to, renamed(message)),
        broadcast: (message, to) => ctx.broadcast(renamed(message), to),
      }),
    );
    return overriding(node, {
      onMessage(from, message) {
        ctx.log("received");
        node.onMessage(
          from,
          withType(message, (type) => type.replace(/V2$/, "")),
        );
      },
    });
  },
  "timers 10% longer": (ctx: Context, create: Create): Node =>
    create(overriding(ctx, { setTimer: (name, afterMs, data) => ctx.setTimer(name, afterMs * 1.1, data) })),
  "a further heartbeat"(ctx: Context, create: Create): Node {
    const node = create(ctx);
    return overriding(node, {
      onStart() {
        node.onStart?.();
        if (ctx.nodes().includes(ctx.id)) ctx.setTimer(beat, 500);
      },
      onTimer(name, data) {
        if (name !== beat) return node.onTimer?.(name, data);
        ctx.broadcast({ type: beat });
        ctx.setTimer(beat, 500);
      },
      onMessage(from, message) {
        if (Object(message).type !== beat) node.onMessage(from, message);
      },
    });
  },
};

export type HarmlessEdit = keyof typeof harmlessEdits;

/** The protocol as a user would have it: without mutants, whose correct twin would help the shrinker. */
export function edited(
  protocol: Protocol,
  { edit, mutant }: { readonly edit?: HarmlessEdit; readonly mutant?: string },
): Protocol {
  const { create, createClient = protocol.createClient } = protocol.mutants.find(({ name }) => name === mutant) ?? protocol;
  const wrap = edit === undefined ? (ctx: Context, make: Create): Node => make(ctx) : harmlessEdits[edit];
  return {
    ...protocol,
    mutants: [],
    create: (ctx, options) => wrap(ctx, (inner) => create(inner, options)),
    ...(createClient && {
      createClient: (ctx, ...rest) => wrap(ctx, (inner) => createClient(inner as typeof ctx, ...rest)),
    }),
  };
}
