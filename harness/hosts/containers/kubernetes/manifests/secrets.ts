/** What reports must mask, and what `connect` may use. */

import { isUtf8 } from "node:buffer";
import type { Variables } from "../../../../text/secrets.ts";
import { secretContentsOf } from "./contents.ts";
import { placeholderOf } from "./draft.ts";
import { ownVariablesOf, type Surroundings, variableNameOf } from "./environment.ts";
import type { ObjectOf } from "./objects.ts";

/** The value after a name such as `password` or `masterauth`, and the password in a URL. */
const credential =
  /(?:pass(?:word|wd|phrase)?|secret|token|auth|key|cookie)["']?(?:\s*[:=]\s*|\s+)["']?([^\s"',;$][^\s"',;]{5,})|:\/\/[^\s:/@]*:([^\s@$]{4,})@/gi;
/** A shorter line of a configuration, such as "appendonly yes", may be in a report for other reasons. */
const shortestLine = 24;

/** The parts of a text that may be secret. Masking all its lines would hide ordinary words and commands. */
function partsOf(text: string): string[] {
  const isScript = text.startsWith("#!");
  const lines = text
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => /^[^#]/.test(line) && !line.startsWith("-----"));
  const isSecret = (line: string): boolean =>
    /\w/.test(line) && (line.length >= shortestLine || /^[^\s:=]{12,}$|(?=\w{8})\w*(?:[a-z]\d|\d[a-z])/i.test(line));
  // In a script, only an assignment counts, since its messages have such words too.
  const values = lines.flatMap((line) => [...line.matchAll(credential)].filter(([whole]) => !isScript || /[:=]/.test(whole)));
  return [
    ...new Set([...values.map(([, value, password]) => (value ?? password)!), ...(isScript ? [] : lines.filter(isSecret))]),
  ];
}

/** Each key of each Secret, under a name such as DB_AUTH_PASSWORD. */
export function entriesOf(secrets: readonly ObjectOf<"Secret">[]): (readonly [name: string, value: Buffer])[] {
  return secrets.flatMap((secret) =>
    [...secretContentsOf(secret)].map(([key, value]) => [variableNameOf(`${secret.name}_${key}`), value] as const),
  );
}

export function secretsOf(secrets: readonly ObjectOf<"Secret">[]): Variables[] {
  return entriesOf(secrets).flatMap(([name, value]) => {
    const text = isUtf8(value) ? value.toString().trim() : "";
    const plain = [...new Set([...(text.includes("\n") ? [] : [text]), ...partsOf(text)])];
    return [...plain, value.toString("base64")].filter((one) => one !== "").map((one) => ({ [name]: one }));
  });
}

/** The variables of containers that have one value wherever they are set, and the keys of Secrets. */
export function variablesOf(secrets: readonly ObjectOf<"Secret">[], pods: readonly Surroundings[]): Variables {
  const unambiguous = (entries: readonly (readonly [string, string])[]): Variables => {
    const last = new Map(entries);
    for (const [name, value] of entries) if (last.get(name) !== value) last.delete(name);
    return Object.fromEntries(last);
  };
  // A value that depends on the pod's address or generated name differs between these two.
  const other = { name: "other", uid: "other", address: "other", hostAddress: "other" };
  const set = pods.flatMap((around) =>
    around.draft.containers.flatMap((container) =>
      [placeholderOf(around.draft.node), other].flatMap((pod) => [...ownVariablesOf(around, container, pod)]),
    ),
  );
  return { ...unambiguous(set), ...unambiguous(entriesOf(secrets).map(([name, value]) => [name, value.toString()])) };
}
