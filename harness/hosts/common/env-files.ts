/** A role's `envFile`. Each thread reads its values itself, so that they are in no bundle, and are masked in what runs record. */

import { readFileSync } from "node:fs";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { IssuedSecrets } from "../../text/issued-secrets.ts";
import { forReaders, type Mask, Secrets, type Variables, withNames } from "../../text/secrets.ts";
import type { World } from "../../worlds/world.ts";
import { decodeText, parseVariables } from "./variables.ts";

type Recording = ReturnType<World["run"]>;

export type { Mask };

/** Whether a file is called as those are that hold a project's secrets: ".env", ".env.local", "prod.env". */
export function isEnvFile(path: string): boolean {
  return /(?:^|[\\/])\.env\.(?!(?:example|sample|template)$)[^\\/]+$|\.env$/.test(path);
}

export function readEnvFile(path: string): Variables {
  return parseVariables(decodeText(readFileSync(path)));
}

/** Returns a function that writes `$NAME` in place of each value, or undefined if there is none to hide. `names`: see `Secrets`. */
export function maskOf(files: readonly Variables[], names?: readonly string[]): Mask | undefined {
  const secrets = new Secrets(files, undefined, names);
  return secrets.isEmpty ? undefined : secrets.mask;
}

/** The fields of trace records that hold what programs print, send, store or return. */
const said = ["message", "more", "name", "request", "data", "value", "text", "result", "error", "output", "sentence"];
/** The fields of segments and of writes to files that say what they are. */
const structure = ["kind", "type"];

/**
 * Masks what checkers quote and what signatures are made of. The responses in the history stay as they are until the checkers have judged
 * them: see run/servers/secrets.ts. Remarks keep the `names` of servers and roles.
 */
export function masked(recording: Recording, mask: Mask, names: readonly string[] = []): Recording {
  const shown = forReaders(mask);
  const inRemark = (text: string): string => withNames(shown(text), names, shown);
  const deep = (value: unknown, hide: Mask): unknown => {
    if (typeof value === "string") return hide(value);
    if (Array.isArray(value)) return value.map((one) => deep(one, hide));
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, structure.includes(key) ? one : deep(one, hide)]));
  };
  const inRecord = (record: TraceRecord): TraceRecord =>
    Object.fromEntries(
      Object.entries(record).map(([key, one]) => [key, said.includes(key) ? deep(one, key === "name" ? mask : shown) : one]),
    ) as never;
  const { trace, history, stop, facts } = recording;
  return {
    ...recording,
    ...(recording.hostLimit !== undefined && { hostLimit: shown(recording.hostLimit) }),
    ...(recording.remarks && { remarks: recording.remarks.map((remark) => ({ ...remark, text: inRemark(remark.text) })) }),
    trace: trace.map(inRecord),
    history: history.map((one) => (one.reason === undefined ? one : { ...one, reason: shown(one.reason) })),
    stop: stop && {
      ...stop,
      sentence: (stop.code === undefined ? mask : shown)(stop.sentence),
      ...(stop.data && { data: deep(stop.data, mask) as typeof stop.data }),
    },
    ...(facts && { facts: new Set([...facts].map(mask)) }),
  };
}

/** Masks the cookies and tokens of an HTTP service in the trace, which is also where they are found. Signatures do not depend on it. */
export function withoutIssuedSecrets(recording: Recording): Recording {
  if (recording.trace.length === 0) return recording;
  const issued = new IssuedSecrets();
  masked(recording, (text) => {
    issued.learn(text);
    return text;
  });
  return issued.isEmpty ? recording : { ...recording, trace: masked(recording, issued.mask).trace };
}
