/** A key of a compose file or a manifest that is not read is listed as unable to change a result, or is named in it. See also read-keys.slow.test.ts. */

import { describe, expect, it } from "vitest";
import { z } from "zod";
import { harmlessKeys, limitsOf, parseProject, project, settingsWithoutEffect } from "../../images/compose/model.ts";
import { coreOf, endsWith } from "../../images/unread-keys.ts";
import { Objects } from "../kubernetes/manifests/objects.ts";
import { apiVersionOf, harmlessFields, inertKinds, type Kind, schemas } from "../kubernetes/manifests/schema.ts";
import { controller, object, pod, podSpec } from "../kubernetes/manifests/testing/samples.ts";

interface Key {
  readonly path: readonly string[];
  /** The same with an index for each list, and a name for each map. */
  readonly steps: readonly (string | number)[];
  readonly isRead: boolean;
}

function stepsInto(schema: z.ZodType): (string | number)[] {
  const { innerType, element, valueType, out }: Record<string, z.ZodType | undefined> = Object(schema.def);
  const inner = innerType ?? element ?? valueType ?? out;
  return inner === undefined ? [] : [...(element ? [0] : valueType ? ["a"] : []), ...stepsInto(inner)];
}

function keysOf(schema: z.ZodType, path: Key["path"], steps: Key["steps"] = []): Key[] {
  if (!(schema instanceof z.ZodObject)) return [];
  return Object.entries(schema.shape).flatMap(([name, own]) => {
    const key = { path: [...path, name], steps: [...steps, name], isRead: !(coreOf(own) instanceof z.ZodUnknown) };
    return name === "" ? [] : [key, ...keysOf(coreOf(own), key.path, [...key.steps, ...stepsInto(own)])];
  });
}

/** An object on the way to a key needs these keys, by the key that leads to it. */
type Required = Readonly<Record<string, object>>;

function withKey(base: object, { steps }: Key, required: Required): object {
  const copy = structuredClone(base);
  let owner = Object(copy);
  for (const [i, step] of steps.slice(0, -1).entries()) {
    const name = steps.slice(0, i + 1).findLast((one) => one !== 0 && one !== "a")!;
    const next = steps[i + 1];
    owner[step] ??= next === 0 ? [] : structuredClone(next === "a" ? {} : (required[name] ?? {}));
    owner = owner[step];
  }
  owner[steps.at(-1)!] = "unusual";
  return copy;
}

function composeNotes(key: Key): string[] {
  const mount = { type: "volume", target: "/data" };
  const hook = { command: ["true"] };
  const required = { volumes: key.path[0] === "services" ? mount : {}, post_start: hook, pre_stop: hook };
  const parsed = parseProject(withKey({ name: "p", services: { a: {} } }, key, required), []);
  return [...settingsWithoutEffect(parsed), ...limitsOf(parsed.services["a"]!)];
}

function notesOn(data: object): string[] {
  const { notes, observations } = new Objects([{ data: { ...data }, placeOf: () => "m.yaml:1" }], {});
  return [...notes, ...observations.map(({ text }) => text)];
}

function manifestNotes(key: Key): string[] {
  const kind = key.path[0] as Kind;
  const hasTemplate = apiVersionOf(kind) !== "v1";
  const plain = object(kind, "x", "spec" in schemas[kind].shape ? { spec: {} } : {});
  const base = hasTemplate ? controller(kind, "x") : kind === "Pod" ? pod() : plain;
  const required = {
    initContainers: Object(podSpec()).containers[0],
    ports: kind === "Service" ? { port: 80 } : { containerPort: 80 },
    volumeMounts: { name: "data", mountPath: "/data" },
    volumes: { name: "data" },
    volumeClaimTemplates: { metadata: { name: "data" } },
  };
  return notesOn(withKey(base, key, required));
}

describe.each([
  {
    platform: "a compose file",
    keys: keysOf(project, []),
    harmless: harmlessKeys,
    notesWith: composeNotes,
  },
  {
    platform: "a manifest",
    keys: Object.entries(schemas).flatMap(([kind, schema]) => keysOf(schema, [kind])),
    harmless: harmlessFields,
    notesWith: manifestNotes,
  },
])("in $platform", ({ keys, harmless, notesWith }) => {
  const unread = keys.filter(({ isRead }) => !isRead);
  const names = (some: readonly Key[]): string[] => some.map(({ path }) => path.join("."));

  it("each key that is not read is listed as harmless, or is named", () => {
    const others = unread.filter(({ path }) => !harmless.has(path));
    expect(others.length).toBeGreaterThan(30);
    const isNamed = (key: Key): boolean => notesWith(key).some((note) => note.split(/\W+/).includes(key.path.at(-1)!));
    expect(names(others.filter((key) => !isNamed(key)))).toEqual([]);
  });

  it("each entry of the list means a key that is not read", () => {
    const entries = [...harmless.ends, ...harmless.defaults.keys()];
    expect(entries.filter((end) => !unread.some(({ path }) => endsWith(path, end)))).toEqual([]);
  });
});

it("names each kind that is not simulated, except a Namespace", () => {
  const spec = { scaleTargetRef: { kind: "Deployment", name: "x" } };
  const silent = [...inertKinds].flatMap(([group, kinds]) =>
    kinds.filter((kind) => {
      const notes = notesOn(object(kind, "x", { apiVersion: group === "" ? "v1" : `${group}/v1`, spec })).join();
      return !notes.includes(group.startsWith("rbac.") ? "RBAC" : kind);
    }),
  );
  expect(silent).toEqual(["Namespace"]);
});

it("names `false` where the default is `true`, and no default", () => {
  const notes = (spec: object): string => notesOn(controller("Deployment", "x", {}, podSpec({ tty: false }, spec))).join();
  expect(notes({ hostUsers: false })).toContain("hostUsers");
  expect(notes({ hostUsers: true, schedulerName: "default-scheduler", affinity: {} })).toBe("");
});
