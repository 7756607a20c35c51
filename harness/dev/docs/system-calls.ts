/** Generates docs/reference/system-calls.md from the tables of system calls and paths. */

import { executableCallGroups } from "../../hosts/executables/calls/table.ts";
import { goCalls } from "../../hosts/go/native/calls.ts";
import { callGroups } from "../../hosts/syscalls/calls.ts";
import type { Features, Support, SystemCall } from "../../hosts/syscalls/support.ts";
import { systemPaths } from "../../hosts/syscalls/tree/system-paths.ts";

type Table = Readonly<Record<string, Support & Pick<SystemCall, "features">>>;

const introduction = `# System calls

<!-- Generated from the tables in harness/hosts/ by \`npm run docs\`. -->

This page lists what the [simulated machine](machine.md#linux-servers) offers to Linux servers, and how it differs from Linux.

| support | meaning |
|---|---|
| full | It behaves as on Linux, and a test compares it with the real kernel. Its flags and options have their own degrees. |
| partial | It works, and the note says how it differs. |
| absent | It fails as it does on real systems that lack it, so the result does not list it. A program that dies of it before it goes on with its work gets no verdict. |
| missing | It fails, and the run is [inconclusive](observations.md). It is only listed as not tested if the program is still starting, or if real systems often refuse it too: a system file, a call of Linux 5.1 or later, or one that fails with EOPNOTSUPP. A program starts until it has accepted a connection, or has listened for a second. A program that dies of it gets no verdict ([\`cannot-host\`](errors.md#cannot-host)). |

Any call, flag or option that is not listed is missing, and so is any other path under \`/dev\`, \`/proc\` and \`/sys\`.
Flags that Linux ignores are ignored. In a container, a device or top-level entry that real containers lack is absent.`;

const degrees = ["full", "partial", "absent", "missing"];
const codes = (names: readonly string[]): string => names.map((name) => `\`${name}\``).join(", ");

/** Names with the same degree and note share a row. A missing one needs a row only for its note. */
function rowsOf(entries: readonly (readonly [string, Support])[], prefix = ""): string[] {
  const rows = new Map<string, string[]>();
  for (const [name, { degree, note = "" }] of entries.toSorted(
    ([, a], [, b]) => degrees.indexOf(a.degree) - degrees.indexOf(b.degree),
  )) {
    if (degree === "missing" && note === "") continue;
    const cells = `${degree} | ${note}`;
    rows.set(cells, [...(rows.get(cells) ?? []), name]);
  }
  return [...rows].map(([cells, names]) => `| ${prefix}${codes(names)} | ${cells} |`);
}

function rowsOfFeatures({ subject, all }: Features): string[] {
  return rowsOf(
    all.map((feature) => [feature.name, feature]),
    `${subject}: `,
  );
}

function section(title: string, table: Table, kind = "call or option"): string {
  const features = new Set(Object.values(table).flatMap((call) => call.features ?? []));
  const rows = [...rowsOf(Object.entries(table)), ...[...features].flatMap(rowsOfFeatures)];
  return [`## ${title}`, "", `| ${kind} | support | note |`, "|---|---|---|", ...rows].join("\n");
}

export function systemCallsPage(): string {
  const parts = [
    introduction,
    ...Object.entries(callGroups).map(([title, table]) => section(title, table)),
    ...Object.entries(executableCallGroups).map(([title, table]) => section(`${title} of executables`, table)),
    section("Memory, processes and signals of Go roles", goCalls),
    section("Files of the system", systemPaths, "path"),
  ];
  return `${parts.join("\n\n")}\n`;
}
