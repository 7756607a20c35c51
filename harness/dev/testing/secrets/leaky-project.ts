/** A project whose programs print secrets in every way, and a search of all that seedquake has written about them. */

import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import fc from "fast-check";
import { expect } from "vitest";
import type { project } from "../../../hosts/live/testing/project.ts";
import { leaksIn, secretArbitrary } from "../../../text/testing/leaks.ts";

type Project = ReturnType<typeof project>;
export type SecretsByName<Name extends string = string> = Readonly<Record<Name, string>>;

/** Another secret for each name. `isPlain`: without signs, for a place that cannot quote them. */
export function secretsFor<Name extends string>(seed: number, names: readonly Name[], isPlain = false): SecretsByName<Name> {
  const values = fc.sample(fc.noBias(secretArbitrary), { seed, numRuns: names.length });
  return Object.fromEntries(
    names.map((name, i) => [name, isPlain ? values[i]!.replace(/\W/g, "-") : values[i]]),
  ) as SecretsByName<Name>;
}

/** The source of `forms(secret)`, which returns the secret as values of several types and in several encodings. */
export const forms = `function forms(secret) {
  const bytes = new TextEncoder().encode(secret);
  const hex = [...bytes].map((byte) => byte.toString(16).padStart(2, "0")).join("");
  const base64 = btoa(String.fromCharCode(...new TextEncoder().encode("user:" + secret + ":")));
  return { text: secret, json: JSON.stringify({ secret }), url: encodeURIComponent(secret), hex, base64, bytes, list: [...bytes], [secret]: 1 };
}`;

const filesIn = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, withFileTypes: true }).flatMap((entry) =>
    entry.isFile() ? relative(folder, join(entry.parentPath, entry.name)) : [],
  );

/** Call it when the project's own files are written. The result runs commands, and fails if one of them has let a secret out. */
export function watchForLeaks({ folder, startWith }: Project, secrets: SecretsByName, variables: SecretsByName = {}) {
  const inputs = new Set(filesIn(folder));
  return async (line: string, status: number): Promise<string> => {
    const ended = await startWith(variables, ...line.split(" ")).ended;
    const written = filesIn(folder).filter((file) => !inputs.has(file));
    const texts = [
      ["the console", ended.said],
      ...written.map((file) => [file, readFileSync(join(folder, file), "utf8")] as const),
    ];
    const all = Object.values(secrets).join(" ");
    expect(
      texts.flatMap(([name, text]) =>
        leaksIn(text, all)
          .slice(0, 2)
          .map((leak) => `${name}: ${leak}`),
      ),
    ).toEqual([]);
    expect(ended.status, ended.said).toBe(status);
    return texts.join();
  };
}

/**
 * Runs `s.yaml`, which must fail, and stores its failure in every way. The outputs must show where each secret was, and the files that run again
 * must still fail.
 */
export async function expectNoLeaks(
  own: Project,
  secrets: SecretsByName,
  variables: SecretsByName = {},
  flags = "",
): Promise<void> {
  const seedquake = watchForLeaks(own, secrets, variables);
  const options = `--workers 1${flags}`;
  const reporters = "--reporter console github tap:tap.txt";
  const output = await seedquake(`run s.yaml ${options} --save --ledger ledger.jsonl --log-level debug ${reporters}`, 1);
  expect(Object.keys(secrets).filter((name) => !output.includes(`$${name}`))).toEqual([]);
  const counterexample = filesIn(own.folder).find((file) => file.endsWith("counterexample.yaml"));
  await seedquake(`replay ${counterexample} --timeline --out replayed${flags}`, 1);
  await seedquake(`run scenarios/regressions.yaml ${options} --bail --shrink none --out regressed`, 1);
  await seedquake(`run s.yaml ${options} --shrink none --baseline known.json --update-baseline --out gated`, 0);
}
