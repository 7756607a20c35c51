/** The classes for the roles of a lock, and how mutants replace one of them. */

import type { ClientContext, Context, Mutant, Node, Options } from "../../harness/protocol.ts";

type Part = new (ctx: ClientContext<never>, options: Options) => object;

/** The class of each server role, and that of the clients. */
export type Parts = Readonly<Record<string, Part>> & { readonly client: Part };

export function nodesOf(parts: Parts): Required<Pick<Mutant, "create" | "createClient">> {
  const createNode = (part: Part, ctx: Context, options: Options): Node => new part(ctx as ClientContext<never>, options) as Node;
  return {
    create: (ctx, options) => createNode(parts[ctx.role]!, ctx, options),
    createClient: (ctx, options) => createNode(parts.client, ctx, options),
  };
}

/** Makes mutants from the correct classes by replacing some of them. */
export function mutantOf<P extends Parts>(
  correctParts: P,
): (name: string, replacements: Partial<P>, breaks: string, id?: string) => Mutant {
  return (name, replacements, breaks, id) => ({
    name,
    breaks,
    ...nodesOf({ ...correctParts, ...replacements }),
    ...(id !== undefined && { id }),
  });
}
