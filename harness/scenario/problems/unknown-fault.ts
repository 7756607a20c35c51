/** Suggests faults in the place of an unknown one. */

import { type Fault, isCrash, type Traits } from "../../faults/fault.ts";
import { closest, didYouMean } from "../../text/suggest.ts";
import type { System } from "../../worlds/world.ts";
import { worldOf } from "../catalogue.ts";

/** The words that other tools use for a group of our faults. */
const groups: readonly { words: RegExp; purpose: string; has(traits: Traits): boolean }[] = [
  {
    words: /\b(?:delay|latency|lag|jitter)/,
    purpose: "for a delay",
    has: ({ delaysMessages, delaysGoroutines }) => (delaysMessages ?? delaysGoroutines) === true,
  },
  { words: /\b(?:restart|reboot|stop|shutdown)/, purpose: "to restart a node", has: isCrash },
  {
    words: /\b(?:isolat|split|netsplit|blackhole)/,
    purpose: "to cut nodes off",
    has: ({ isolatesNode }) => isolatesNode === true,
  },
];

/** The end of the error's sentence. It lists only faults that `system` can have, if that is known. */
export function suggestFaults(word: string, faults: readonly Fault[], system?: System): string {
  const fitting = faults.filter((fault) => system === undefined || appliesTo(system, fault));
  const words = fitting.map((fault) => fault.word);
  const group = groups.find((one) => one.words.test(word));
  const related = fitting.filter(({ traits = {} }) => group?.has(traits)).map((fault) => fault.word);
  if (related.length === 0 || closest(word, words) !== undefined) return didYouMean(word, words);
  return `${group!.purpose}, write ${related.length === 1 ? "" : "one of "}${related.join(", ")}`;
}

function appliesTo(system: System, { word, traits = {} }: Fault): boolean {
  const world = worldOf(system);
  const { goRoles = [], executableRoles = [], containers } = world;
  if (traits.delaysGoroutines === true && goRoles.length + executableRoles.length === 0) return false;
  if (traits.recreatesNode === true && containers === undefined) return false;
  if (traits.needsTabs === true && world.profileOf === undefined) return false;
  return system.roles.some(({ name }) => world.refuses(word, name) === undefined);
}
