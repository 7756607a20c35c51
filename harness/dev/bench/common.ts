/** What the benches and the soak share. */

export const registry = new URL("../../registry.js", import.meta.url).href;

/** The benchmarks that sample mutants leave out CASPaxos, so that their figures compare with those of earlier releases. */
export const isSampled = ({ name }: { readonly name: string }): boolean => name !== "caspaxos";

/** 5 nodes, 4 clients, 60 operations, 10 virtual seconds, faults, settle; generated as they stand, so that figures of all versions compare. */
export const judged = `
description: five Raft nodes under faults, judged
protocol: raft
options: { heartbeat: 100ms, election-timeout: 300ms..600ms }
strategy: random
nodes: 5
clients: 4
workload:
  key-value: { operations: 60, within: 10s, keys: 3, mix: { read: 5, write: 3, cas: 2 } }
network: lan
faults:
  - { partition: leader, at: 1s..3s, for: 1s..2s }
  - { crash: any, every: 3s..5s, for: 200ms..1s }
settle: 3s
check: [linearizable, invariants]
`;

export function row(what: string, value: string, note = ""): void {
  console.log(`${what.padEnd(44)}${value.padStart(16)}   ${note}`);
}
