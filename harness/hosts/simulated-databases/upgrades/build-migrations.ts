/** Keeps a database's migrations in the files of its build, so that a run can apply them. */

import { createHash } from "node:crypto";
import { relative } from "node:path";
import type { AppRole } from "../../common/define.ts";
import { decodeFiles, encodeFiles } from "../../machine/disk/image.ts";
import { type Bundle, toSimulatedPath } from "../../nodejs/modules/bundle.ts";
import { listRoleFiles } from "../../nodejs/modules/role-files.ts";
import type { Reads } from "../postgres/setup-reads.ts";
import type { BuiltMigrations, BundledRole, Site } from "../service.ts";
import type { SchemaSource } from "./pending.ts";

interface SetupProgram {
  readonly role: AppRole;
  readonly bundled: BundledRole;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** What it read when it prepared the database. */
  readonly reads: Reads;
}

const hashOf = (text: string | Buffer): string => createHash("sha256").update(text).digest("hex").slice(0, 16);

export function buildMigrations(
  { from, root }: Site,
  port: number,
  scripts: SchemaSource["scripts"],
  setup: SetupProgram | undefined,
): { readonly migrations: BuiltMigrations; readonly files: readonly Bundle<string | Buffer>[] } {
  const sql = { name: `${hashOf(JSON.stringify(scripts))}.sql.json`, text: JSON.stringify(scripts) };
  if (setup === undefined) return { migrations: { port, scripts: sql.name }, files: [sql] };
  const { role, bundled, env, reads } = setup;
  // No .env file is written to a bundle.
  const secretFiles = listRoleFiles(role.files ?? [], from).secret.map(
    (path) => [toSimulatedPath(path, root), relative(process.cwd(), path)] as const,
  );
  const text = encodeFiles(decodeFiles(bundled.disk.text).filter(([path]) => !secretFiles.some(([secret]) => secret === path)));
  const disk = { name: `${hashOf(text)}.files`, text };
  // Only contents count, because the two versions see shared packages under different paths.
  const contents = reads.flatMap(([question, digest]) =>
    /^\["(?:module|file)"(?!.*package\.json)/.test(question) ? digest : [],
  );
  const argv = role.args ?? [];
  const fingerprint = hashOf(JSON.stringify([contents, argv, env]));
  const program = { program: bundled.program.name, files: disk.name, secretFiles, entry: bundled.entry, argv, env, fingerprint };
  return { migrations: { port, scripts: sql.name, setup: program }, files: [sql, disk, bundled.program] };
}
