/** A program that speaks Maelstrom's protocol as a system under test: in the simulation if it can be, or else as real processes. */

import { programsIn, type System } from "../../worlds/world.ts";
import { selectorOf } from "../common/facts.ts";
import { talks } from "../common/maelstrom/requests.ts";
import type { ProgramCommand } from "../live/orders.ts";
import { realWorld } from "./real-world.ts";
import type { ProgramWorld } from "./run-parts.ts";
import { type BundledJavaScript, type BundledModule, javaScriptWorld, unbuiltWorld, wasiWorld } from "./simulated-world.ts";

/** How a program runs. */
export type ProgramForm =
  | ({ readonly kind: "javascript" } & BundledJavaScript)
  | ({ readonly kind: "wasi" } & BundledModule)
  | { readonly kind: "executable"; readonly path: string; readonly files?: ProgramCommand["files"] }
  /** A Go package that was not built. `sentence` says why. */
  | { readonly kind: "unbuilt"; readonly sentence: string };

/** Plain data, written into the bundle of the user's own files. */
export interface HostedProgram {
  /** Its path from the working directory. */
  readonly name: string;
  readonly form: ProgramForm;
  readonly notes?: readonly string[];
  /** Set if it uses `seedquake/node`. `facts`: the names of facts in its source. */
  readonly module?: { readonly facts: readonly string[] } | undefined;
}

function worldFor(form: ProgramForm, folder: string, usesModule: boolean): ProgramWorld {
  switch (form.kind) {
    case "javascript":
      return javaScriptWorld(form, folder, usesModule);
    case "wasi":
      return wasiWorld(form, folder);
    case "executable":
      return realWorld(form.path, form.files);
    case "unbuilt":
      return unbuiltWorld(form.sentence);
  }
}

/** `folder`: the URL of the folder that contains its bundle. */
export function hostProgram({ name, form, notes = [], module }: HostedProgram, folder: string): System {
  return programsIn(
    // As long as Maelstrom lets nodes recover.
    {
      ...worldFor(form, folder, module !== undefined),
      runs: "program",
      nodeKind: "processes",
      settleUs: 10_000_000,
    },
    {
      name,
      notes,
      roles: [{ name: "node", default: 3, min: 1 }],
      ...(module === undefined ? ofMaelstrom : ofModule(module.facts)),
    },
  );
}

type Description = Pick<System, "description" | "client"> & Partial<System>;

const ofMaelstrom: Description = {
  description: "A node that speaks Maelstrom's protocol.",
  workloads: Object.keys(talks),
  client: { target: "sticky", tryMs: 1_000, timeoutMs: 1_000, retry: false },
  // Each run brings its own. This one tells scenarios that there are such.
  createClient: () => ({ onMessage() {} }),
};

/** It lists no workloads, because its requests may be of any. A fact named like the role gets no selector. */
function ofModule(facts: readonly string[]): Description {
  return {
    description: "A node that uses seedquake/node.",
    client: { target: "leader", tryMs: 1_000, timeoutMs: 1_000, retry: false },
    selectors: Object.fromEntries(facts.filter((fact) => fact !== "node").map((fact) => [fact, selectorOf(fact)])),
  };
}
