/** A program that speaks Maelstrom's protocol as a system under test: in the simulation if it can be, or else as real processes. */

import { latestFormat } from "../../compat/formats.ts";
import { programsIn, type System } from "../../worlds/world.ts";
import { talks } from "../common/maelstrom/requests.ts";
import type { ProgramCommand } from "../live/orders.ts";
import { realWorld } from "./real-world.ts";
import type { ProgramWorld } from "./run-parts.ts";
import { type BundledJavaScript, type BundledModule, javaScriptWorld, unbuiltWorld, wasiWorld } from "./simulated-world.ts";

/** How a program runs. */
export type ProgramForm =
  | ({ readonly kind: "javascript" } & BundledJavaScript)
  | ({ readonly kind: "wasi" } & BundledModule)
  | { readonly kind: "executable"; readonly path: string; readonly hasOwnHome: boolean; readonly files?: ProgramCommand["files"] }
  /** A Go package that was not built. `sentence` says why. */
  | { readonly kind: "unbuilt"; readonly sentence: string };

/** Plain data, written into the bundle of the user's own files. */
export interface HostedProgram {
  /** Its path from the working directory. */
  readonly name: string;
  readonly form: ProgramForm;
  readonly notes?: readonly string[];
}

function worldFor(form: ProgramForm, folder: string): ProgramWorld {
  switch (form.kind) {
    case "javascript":
      return javaScriptWorld(form, folder);
    case "wasi":
      return wasiWorld(form, folder);
    case "executable":
      return realWorld(form.path, form.hasOwnHome, form.files);
    case "unbuilt":
      return unbuiltWorld(form.sentence);
  }
}

/** `folder`: the URL of the folder that contains its bundle. */
export function hostProgram({ name, form, notes = [] }: HostedProgram, folder: string): System {
  return programsIn(
    // As long as Maelstrom lets nodes recover.
    {
      ...worldFor(form, folder),
      runs: "program",
      nodeKind: "processes",
      format: latestFormat,
      settleUs: 10_000_000,
    },
    {
      name,
      notes,
      description: "A node that speaks Maelstrom's protocol.",
      roles: [{ name: "node", default: 3, min: 1 }],
      workloads: Object.keys(talks),
      client: { target: "sticky", tryMs: 1_000, timeoutMs: 1_000, retry: false },
      // Each run brings its own. This one tells scenarios that there are such.
      createClient: () => ({ onMessage() {} }),
    },
  );
}
