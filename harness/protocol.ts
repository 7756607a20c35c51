/** `seedquake/protocol`: the contract between a protocol and the simulator. The comment at the top of protocol/node.ts explains it. */

export * from "./protocol/calls.ts";
export type * from "./protocol/definition.ts";
export type { Choices, CustomEdit, CustomEdits, EditOperation } from "./protocol/edits.ts";
export type * from "./protocol/monitor.ts";
export * from "./protocol/node.ts";
