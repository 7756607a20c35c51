/** Where `runNode` finds its `NodeHost` in a role of an app. maelstrom/node.ts spells the key out, since it ships without this file. */

export const nodeHostKey = Symbol.for("seedquake.node");
