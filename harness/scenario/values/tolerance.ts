/** Checks how a protocol's `tolerates` names a role. */

import type { Protocol, Tolerance } from "../../protocol.ts";
import { didYouMean } from "../../text/suggest.ts";
import type { Report } from "../problems/problems.ts";

export function checkTolerance({ name, roles }: Protocol, tolerance: Tolerance | undefined, report: Report): void {
  const names = roles.map((role) => role.name);
  const role = tolerance?.role;
  if (Object.values(tolerance ?? {}).some((value) => typeof value === "object")) {
    const example = `{ wiped: 1, role: "${names[0]}" }`;
    const found = JSON.stringify(tolerance);
    report(["protocol"], "wrong-value", `expected \`tolerates\` of ${name} to return a value such as ${example}, found ${found}`);
  } else if (role !== undefined && !names.includes(role)) {
    const advice = didYouMean(String(role), names);
    report(["protocol"], "unknown-name", `${name} has "${role}" in \`tolerates\`, but there is no such role; ${advice}`);
  }
}
