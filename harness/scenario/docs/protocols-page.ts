/** Generates protocols/README.md from the declarations of the protocols. */

import type { Protocol } from "../../protocol.ts";
import { flow } from "../../text/flow.ts";
import type { Scenario } from "../scenario.ts";

/** `scenarios`: every case of every file. */
export function protocolsPage(protocols: readonly Protocol[], scenarios: readonly Scenario[]): string {
  const sorted = protocols.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const mutants = sorted.reduce((sum, protocol) => sum + protocol.mutants.length, 0);
  return `${[
    "# Protocols",
    "<!-- Generated from the declarations: SEEDQUAKE_UPDATE=1 npx vitest run harness/scenario/docs/protocols-page.test.ts -->",
    `${sorted.length} protocols with ${mutants} mutants: deliberately wrong variants, most of them bugs that real systems had. \`npx seedquake mutants\` finds every one of them.`,
    table(
      ["protocol", "what it is", "paper", "mutants"],
      sorted.map(({ name, description, paper, mutants: all }) => [
        `[${name}](#${name})`,
        description,
        linkUrls(paper),
        `${all.length}`,
      ]),
    ),
    ...sorted.flatMap((protocol) => part(protocol, scenarios)),
  ].join("\n\n")}\n`;
}

function part(protocol: Protocol, all: readonly Scenario[]): string[] {
  const { name, description, paper, assumes, transport, roles, workloads, invariants, goals = [], mutants } = protocol;
  const own = all.filter((scenario) => scenario.protocol === name);
  const files = [...new Set(own.map(({ file }) => file))].toSorted();
  const about = [
    `- Paper: ${linkUrls(paper)}`,
    `- Fault model: ${assumes ?? "not stated."}`,
    `- Transport: ${transport}s. Roles:  ${roles.map(roleText).join(", ")}. Workloads: ${workloads.map(code).join(", ")}.`,
    ...(goals.length === 0 ? [] : [`- Goals: ${goals.join("; ")}.`]),
    `- Scenarios: ${files.length === 0 ? "none" : files.map((file) => scenarioLink(file)).join(", ")}.`,
  ];
  return [
    `## ${name}`,
    description,
    about.join("\n"),
    ...details(protocol),
    table(
      ["invariant", "what it states"],
      invariants.map(({ name: guarantee, states }) => [code(guarantee), states]),
    ),
    ...(mutants.length === 0
      ? []
      : [
          table(
            ["mutant", "id", "what it does wrong", "found by"],
            mutants.map(({ name: mutant, id = "", breaks, needs }) => [
              code(mutant),
              id,
              breaks,
              needs === undefined ? "the general scenario" : `${scenarioLink(`scenarios/${needs.scenario}`)}: ${needs.why}`,
            ]),
          ),
        ]),
  ];
}

/** Options, orders and selectors, which scenarios use by name. */
function details({ options = {}, orders = {}, selectors = {} }: Protocol): string[] {
  const rows = [
    ...Object.entries(options).map(([name, spec]) => [code(name), `option (default: ${code(flow(spec.default))})`, spec.doc]),
    ...Object.entries(selectors).map(([name, { states }]) => [code(name), "selector, a target of faults", states]),
    ...Object.entries(orders).map(([name, order]) => [code(name), "order of an operator, for the fault `operate`", order.doc]),
  ];
  return rows.length === 0 ? [] : [table(["name", "kind", "meaning"], rows)];
}

function roleText({ name, min, max }: Protocol["roles"][number]): string {
  if (min === max) return `${name} (${min})`;
  return `${name} (${max === undefined ? `${min} or more` : `${min} to ${max}`})`;
}

function scenarioLink(file: string): string {
  const path = file.endsWith(".yaml") ? file : `${file}.yaml`;
  return `[${path.replace(/^scenarios\//, "").replace(/\.yaml$/, "")}](../${path})`;
}

/** Turns addresses into links. */
function linkUrls(text: string): string {
  return text.replace(/(?<![(<])https?:\/\/[^\s,;)]+/g, (address) => `<${address}>`);
}

function code(text: string): string {
  return `\`${text}\``;
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.trim().replaceAll("|", "\\|").replace(/\s+/g, " ")).join(" | ")} |`)
    .join("\n");
}
