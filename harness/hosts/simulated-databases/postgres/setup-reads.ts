/** Records which modules and files a `setup` program reads, so that its result can stay cached until one of them changes. */

import { createHash } from "node:crypto";
import { usualFolders } from "../../machine/disk/folders.ts";
import { decodeFiles, type Image, makeImage } from "../../machine/disk/image.ts";
import type { PackedProgram } from "../../nodejs/modules/bundle.ts";
import { Code } from "../../nodejs/modules/code.ts";
import type { LoadKind } from "../../nodejs/modules/resolve.ts";
import { ownGlobals, type Program, programOf } from "../../nodejs/program.ts";
import type { BundledRole } from "../service.ts";
import { embeddedSqlite } from "../sqlite/index.ts";

type Question =
  | readonly ["resolve", name: string, from: string, way: LoadKind]
  | readonly ["module" | "file" | "listing", path: string]
  | readonly ["entry", folder: string, name: string];

/** Questions as JSON, in the order in which they were first asked, each with a digest of its response. */
export type Reads = readonly (readonly [question: string, digest: string])[];

function inputsOf({ program, disk }: BundledRole) {
  const packed = JSON.parse(program.text) as PackedProgram;
  const [code, image] = [new Code(packed, ownGlobals), makeImage(usualFolders, decodeFiles(disk.text))];
  const responseTo = (question: Question): string | Buffer | undefined => {
    switch (question[0]) {
      case "resolve":
        return code.find(question[1], question[2], question[3]);
      case "module": {
        const { kind, isNative, code: text } = code.read(question[1]);
        return `${kind} ${isNative} ${text}`;
      }
      case "file":
        return image.contents.get(question[1]);
      case "listing":
        return Object.keys(image.names.get(question[1]) ?? {}).join("/");
      case "entry":
        return image.names.get(question[1])?.[question[2]]?.kind;
    }
  };
  const digestOf = (question: string): string =>
    createHash("sha1")
      .update(responseTo(JSON.parse(question) as Question) ?? "\0")
      .digest("base64");
  return { packed, image, digestOf };
}

/** Whether the program would read the same again. A module is asked for only after the name that leads to it, so the order matters. */
export function isUnchanged(bundled: BundledRole, reads: Reads): boolean {
  const { digestOf } = inputsOf(bundled);
  return reads.every(([question, digest]) => digestOf(question) === digest);
}

/** The program and its disk, which note what is read of them. */
export function recordingReads(bundled: BundledRole): { readonly program: Program; readonly image: Image; reads(): Reads } {
  const { packed, image, digestOf } = inputsOf(bundled);
  const asked = new Set<string>();
  const note = (...question: Question): void => void asked.add(JSON.stringify(question));
  const code = new (class extends Code {
    override find(name: string, from: string, way: LoadKind) {
      note("resolve", name, from, way);
      return super.find(name, from, way);
    }
    override read(path: string) {
      note("module", path);
      return super.read(path);
    }
  })(packed, ownGlobals);
  const contents = new (class extends Map<string, Buffer> {
    override get(path: string) {
      note("file", path);
      return super.get(path);
    }
  })(image.contents);
  const names = [...image.names].map(([folder, entries]) => {
    const noteEntry = (name: string | symbol): void => note("entry", folder, String(name));
    const watched = new Proxy(entries, {
      get(all, name) {
        noteEntry(name);
        return Reflect.get(all, name);
      },
      getOwnPropertyDescriptor(all, name) {
        noteEntry(name);
        return Reflect.getOwnPropertyDescriptor(all, name);
      },
      ownKeys(all) {
        note("listing", folder);
        return Reflect.ownKeys(all);
      },
    });
    return [folder, watched] as const;
  });
  return {
    program: programOf(bundled.program.name, embeddedSqlite, () => code),
    image: { names: new Map(names), contents },
    reads: () => [...asked].map((question) => [question, digestOf(question)]),
  };
}
