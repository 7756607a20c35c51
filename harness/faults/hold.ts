/** hold: messages wait at the end of a link. */

import { linkFault } from "./link-fault.ts";

export const hold = linkFault({
  word: "hold",
  doc: "Messages wait at the end of a link, and are delivered in order of arrival when the fault is over. Nothing is lost.",
  effect: "a message had to wait",
  traits: { delaysMessages: true, holdsLinks: true },
  whose: "whose messages wait",
  examples: ["n1 -> n2", "leader", "any"],
  filtersMessages: true,
  begin: (world, id, link, { types }) => world.hold(id, link, types),
  end: (world, id, link) => world.release(id, link),
});
