/** The shared implementation of faults that act on links. */

import * as fc from "fast-check";
import { z } from "zod";
import type { FaultId, FaultTarget, Link } from "../sim/model/fault-target.ts";
import type { Cluster, Fault, Params, Problem } from "./fault.ts";
import {
  checkLinks,
  explicitLinks,
  generateLinks,
  type LinkItem,
  type Links,
  linkOptions,
  linksDoc,
  oneOrList,
  onLinks,
  shrinkList,
  simplerLinks,
  splitParams,
  withoutLinks,
} from "./links.ts";
import { checkMessage, filterOf, type MessageFilter, type MessageItem, messageOption } from "./message-filter.ts";
import { type Target, target, targetDoc } from "./target.ts";

/**
 * What makes one of these faults differ from the others. `Item`: its own options; `Own`: what is sampled from them. What concerns options may be
 * left out by a fault that has none.
 */
export interface LinkKind<W extends string, Item extends object, Own extends Params>
  extends Pick<Fault, "doc" | "effect">,
    Partial<Pick<Fault, "traits" | "ordinary">> {
  readonly word: W;
  /** "whose messages wait" */
  readonly whose: string;
  /** Values of the fault word, for editors. */
  readonly examples?: readonly string[];
  /** Its own options, each with .describe() and .optional(). */
  readonly options?: z.ZodRawShape;
  /** Whether it takes the option `message`. `begin` then gets the types among its own parameters. */
  readonly filtersMessages?: true;
  /** Returns a problem if the fault does not apply to this cluster. */
  bad?(item: Item, cluster: Cluster): Problem | undefined;
  check?(item: Item): readonly Problem[];
  draw?(item: Item): fc.Arbitrary<Own>;
  explicit?(own: Own): Item;
  /** Milder variants for the same links, to try when shrinking. */
  milder?(own: Own): readonly Own[];
  /** Another fault that does less, to the same links and with no options of its own. */
  readonly instead?: string;
  begin(world: FaultTarget, id: FaultId, link: Link, own: Own & MessageFilter): void;
  end(world: FaultTarget, id: FaultId, link: Link): void;
}

/** An item has its target under the fault's own word. */
export type LinkFaultItem<W extends string, Item extends object> = LinkItem & MessageItem & Item & Readonly<Record<W, Target>>;

export function linkFault<const W extends string, Item extends object, Own extends Params>(
  kind: LinkKind<W, Item, Own>,
): Fault<LinkFaultItem<W, Item>, Links & Own> {
  const { word, doc, effect, whose, options, traits, ordinary } = kind;
  const examples = kind.examples ?? ["all", "any", "leader", "n1 -> n2"];
  const aimed = target.describe(`${whose}: ${linksDoc}${targetDoc}`).meta({ examples: [...examples] });
  const filter = kind.filtersMessages && { message: messageOption };
  return {
    word,
    doc,
    effect,
    lasts: "for",
    ...(ordinary && { ordinary }),
    ...(traits && { traits }),
    schema: z.strictObject({ [word]: aimed, ...options, ...filter, ...linkOptions }) as unknown as z.ZodType<
      LinkFaultItem<W, Item>
    >,
    check(item, cluster) {
      const bad = kind.bad?.(item, cluster);
      return [
        ...checkLinks(item[word], item, cluster, word),
        ...checkMessage(item, cluster),
        ...(kind.check?.(item) ?? []),
        ...(bad === undefined ? [] : [bad]),
      ];
    },
    draw(item, cluster) {
      const all = generateLinks(item[word], item, cluster);
      const generated = item.message === undefined ? all : all.map((links) => ({ ...links, ...filterOf(item) }));
      if (kind.draw === undefined) return generated as fc.Arbitrary<Links & Own>;
      return fc.tuple(generated, kind.draw(item)).map(([links, own]) => ({ ...links, ...own }));
    },
    explicit(params) {
      const { links, own } = splitParams<Own>(params);
      const { value, options: written } = explicitLinks(links);
      const { types }: MessageFilter = own;
      return {
        [word]: value,
        ...written,
        ...(types && { message: oneOrList(types) }),
        ...kind.explicit?.(own),
      } as unknown as LinkFaultItem<W, Item>;
    },
    simpler(params, cluster) {
      const { links, own } = splitParams<Own>(params);
      const { types }: MessageFilter = own;
      const same = [
        ...simplerLinks(links, cluster).map((fewer) => ({ ...fewer, ...own })),
        ...(kind.milder?.(own) ?? []).map((less) => ({ ...links, ...less, ...(types && { types }) })),
        ...shrinkList(types ?? []).map((fewer) => ({ ...params, types: fewer })),
      ];
      const other = kind.instead === undefined ? [] : [{ fault: kind.instead, params: links }];
      return [...other, ...same.map((less) => ({ fault: word, params: less }))];
    },
    without(params, gone) {
      const { links, own } = splitParams<Own>(params);
      const left = withoutLinks(links, gone);
      return left && { ...left, ...own };
    },
    begin(world, id, params) {
      const { links, own } = splitParams<Own>(params);
      return onLinks(
        world,
        id,
        links,
        (link) => kind.begin(world, id, link, own),
        (link) => kind.end(world, id, link),
      );
    },
  };
}
