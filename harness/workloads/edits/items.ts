/** The items of the workload `edits`: short words of which none contains another, so that each is easy to find in a message or a file. */

/** The two lengths have no common factor, so each pair occurs once before they begin again. */
const adjectives = "amber blue calm dark early fair green happy icy jolly keen loud mild neat odd pink quick rosy shy".split(" ");
const nouns = "Fox Owl Elk Yak Cod Bee Ram Emu Gnu Hen Jay Koi Pug Ant Bat Cow Doe Eel Fly Ape Pig Rat Dog".split(" ");

/** `number` counts from 1: "amberFox", "blueOwl", and after 437 of them "amber1Fox". */
export function itemOf(number: number): string {
  const index = number - 1;
  const round = Math.floor(index / (adjectives.length * nouns.length));
  return `${adjectives[index % adjectives.length]}${round === 0 ? "" : round}${nouns[index % nouns.length]}`;
}
