/** What the user's own files export: protocols, workloads, faults, selectors and invariants become part of the catalogue. */

import { z } from "zod";
import type { Fault, Params } from "../faults/fault.ts";
import type { Invariant, Protocol, Selector } from "../protocol.ts";
import type { Workload } from "../workloads/workload.ts";
import { type Catalogue, worldOf } from "./catalogue.ts";
import type { Path } from "./problems/problems.ts";
import { isArgumentList, type OwnFiles } from "./user-files.ts";

export interface OwnModules {
  readonly [name: string]: {
    readonly protocol?: Protocol;
    readonly workload?: Workload;
    readonly fault?: Fault;
    readonly selector?: Selector;
    readonly invariant?: Invariant;
    /** The contents of a file of data. */
    readonly document?: unknown;
  };
}

/** Scenario data in which every path of a user file is replaced by the name of its module. */
export function replacePathsWithNames(value: unknown, names: Readonly<Record<string, string>>): unknown {
  if (typeof value === "string") return Object.hasOwn(names, value) ? names[value] : value;
  if (Array.isArray(value)) return value.map((item: unknown) => replacePathsWithNames(item, names));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, field]) => [
      replacePathsWithNames(key, names),
      isArgumentList(key, field) ? field : replacePathsWithNames(field, names),
    ]),
  );
}

/** Translates a position in the renamed data back to the position in the file. */
export function writtenPaths(names: Readonly<Record<string, string>>): (at: Path) => Path {
  const written = new Map(Object.entries(names).map(([as, name]) => [name, as]));
  return (at) => at.map((step) => (typeof step === "string" ? (written.get(step) ?? step) : step));
}

/** The catalogue with these modules added, each under its path. */
export function withOwn(catalogue: Catalogue, files: OwnFiles, modules: OwnModules): Catalogue {
  const all = Object.entries(modules);
  const selectors = Object.fromEntries(all.flatMap(([name, { selector }]) => (selector === undefined ? [] : [[name, selector]])));
  const protocols = all.flatMap(([name, { protocol }]) => (protocol === undefined ? [] : [{ ...protocol, name }]));
  const workloads = all.flatMap(([name, { workload }]) =>
    workload === undefined ? [] : [{ own: workload.name, workload: { ...workload, name } }],
  );
  // A protocol that supports "queue" supports every workload of that name, also a user's own.
  const allWorkloads = [...catalogue.workloads, ...workloads.map(({ workload }) => workload)];
  const isForApps = ({ script, runsCommands, runsToEnd }: Workload): boolean =>
    (script ?? runsCommands ?? runsToEnd) !== undefined;
  const serving = (protocol: Protocol): readonly string[] =>
    // The code of an app or a program may perform any operation. One that performs only some lists their workloads.
    worldOf(protocol).nodeKind !== "handlers" && protocol.workloads.length === 0
      ? allWorkloads.filter((one) => worldOf(protocol).nodeKind === "machines" || !isForApps(one)).map(({ name }) => name)
      : [
          ...protocol.workloads,
          ...workloads.filter(({ own }) => protocol.workloads.includes(own)).map(({ workload }) => workload.name),
        ];
  return {
    ...catalogue,
    protocols: [...catalogue.protocols, ...protocols].map((protocol) => ({
      ...protocol,
      workloads: serving(protocol),
      selectors: { ...protocol.selectors, ...selectors },
    })),
    workloads: allWorkloads,
    faults: [
      ...catalogue.faults,
      ...all.flatMap(([name, { fault }]) => (fault === undefined ? [] : [nameFaultByPath(fault, name)])),
    ],
    invariants: all.flatMap(([name, { invariant }]) => (invariant === undefined ? [] : [{ ...invariant, name }])),
    documents: Object.fromEntries(all.flatMap(([name, { document }]) => (document === undefined ? [] : [[name, document]]))),
    own: files,
  };
}

type Item = Readonly<Record<string, unknown>>;

/** The same fault, named by its path in scenarios. The fault itself still sees its own name. */
function nameFaultByPath(fault: Fault, name: string): Fault {
  const { word, schema } = fault;
  if (!(schema instanceof z.ZodObject)) throw new Error(`the schema of the fault "${word}" is not a z.strictObject({ ... })`);
  const { [word]: target, ...options } = schema.shape as Record<string, z.ZodType>;
  const swapped = (item: unknown, from: string, to: string): Item => {
    const { [from]: aim, ...rest } = item as Item;
    return { [to]: aim, ...rest };
  };
  const own = (item: unknown): Item => swapped(item, name, word);
  return {
    ...fault,
    word: name,
    schema: z.strictObject({ [name]: target!, ...options }),
    check: (item, cluster) =>
      fault
        .check(own(item), cluster)
        .map((problem) => ({ ...problem, path: problem.path.map((step) => (step === word ? name : step)) })),
    draw: (item, cluster) => fault.draw(own(item), cluster),
    explicit: (params: Params, cluster) => swapped(fault.explicit(params, cluster), word, name),
    simpler: (params, cluster) =>
      fault.simpler(params, cluster).map((variant) => (variant.fault === word ? { ...variant, fault: name } : variant)),
    ...(fault.usualForUs === undefined ? {} : { usualForUs: (item) => fault.usualForUs!(own(item)) }),
  };
}
