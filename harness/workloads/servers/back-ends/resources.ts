/** resources: clients create, update, delete and list things whose ids the server makes. */

import type { Model } from "../../../check/model.ts";
import { inBursts } from "./bursts.ts";

type ResourceOp =
  | { readonly f: "create" | "update"; readonly name: string; readonly value: number }
  | { readonly f: "delete"; readonly name: string }
  | { readonly f: "list" };

interface Resource {
  /** Absent while no client has been told it. */
  readonly id?: string | number;
  readonly name: string;
  /** Null when it is deleted. Its id stays taken. */
  readonly value: number | null;
}

const isId = (id: unknown): id is string | number => typeof id === "string" || typeof id === "number";
const alive = (all: readonly Resource[]): Resource[] => all.filter(({ value }) => value !== null);

/** Undefined if another resource has that id, or if this one has another. */
function withId(all: readonly Resource[], name: string, id: unknown): readonly Resource[] | undefined {
  if (!isId(id) || all.some((one) => one.id !== undefined && (one.name === name) !== (String(one.id) === String(id))))
    return undefined;
  return all.map((one) => (one.name === name ? { id, ...one } : one));
}

/** The state is all resources that were ever created, sorted by name. */
const model: Model<readonly Resource[], ResourceOp, unknown> = {
  name: "resources",
  init: [],
  step(all, op, output) {
    if (op.f === "list") {
      if (output === undefined) return all;
      if (!Array.isArray(output) || output.length !== alive(all).length) return undefined;
      return alive(all).reduce<readonly Resource[] | undefined>((known, { name, value }) => {
        const listed = output.find((item) => item?.name === name && item.value === value);
        return known && listed && withId(known, name, listed.id);
      }, all);
    }
    const { name } = op;
    if (op.f === "create") {
      const more = [...all, { name, value: op.value }].sort((a, b) => (a.name < b.name ? -1 : 1));
      return output === undefined ? more : withId(more, name, output);
    }
    const isThere = alive(all).some((one) => one.name === name);
    if (output !== undefined && output !== isThere) return undefined;
    return isThere ? all.map((one) => (one.name === name ? { ...one, value: op.f === "delete" ? null : op.value } : one)) : all;
  },
  // A list in a response may tell an id for the first time.
  readOnly: (op, output) => (op.f === "list" ? output === undefined : op.f !== "create" && output === false),
  answer: (all, op) =>
    op.f === "list" ? alive(all) : op.f === "create" ? undefined : alive(all).some(({ name }) => name === op.name),
};

export const resources = inBursts<ResourceOp>({
  name: "resources",
  doc: "Clients `create` a resource with a `name` and a `value`, which returns an id that the server never reuses; `update` and `delete` one by its name, which return whether it existed; and `list` all as `{ id, name, value }`.",
  operation({ number, burst, size, choice }) {
    // Each operation of an odd burst creates. Those of the next one meet at two of the resources, so that they collide.
    if (burst % 2 === 1) return { f: "create", name: `r${number}`, value: number };
    const name = `r${(burst - 2) * size + 1 + (choice % Math.min(2, size))}`;
    return choice < 30 ? { f: "update", name, value: number } : choice < 46 ? { f: "delete", name } : { f: "list" };
  },
  read: { f: "list" },
  words: (op) => (op.f === "list" ? "list" : op.f === "delete" ? `delete ${op.name}` : `${op.f} ${op.name} = ${op.value}`),
  model,
});
