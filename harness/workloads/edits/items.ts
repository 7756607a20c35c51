/** The items of the workload `edits`: short words of which none contains another, so that each is easy to find in a message or a file. */

/** How many choices a custom edit gets, beside the one that selects it. */
export const plannedChoices = 5;

/** The two lengths have no common factor, so each pair occurs once before they begin again. */
const adjectives = "amber blue calm dark early fair green happy icy jolly keen loud mild neat odd pink quick rosy shy".split(" ");
const nouns = "Fox Owl Elk Yak Cod Bee Ram Emu Gnu Hen Jay Koi Pug Ant Bat Cow Doe Eel Fly Ape Pig Rat Dog".split(" ");

/** The item of a replica's final edit: "finalFox". `place` counts from 0. */
export function finalItemOf(place: number): string {
  const round = Math.floor(place / nouns.length);
  return `final${round === 0 ? "" : round}${nouns[place % nouns.length]}`;
}

/** `number` counts from 1: "amberFox", "blueOwl", and after 437 of them "amber1Fox". */
export function itemOf(number: number): string {
  const index = number - 1;
  const round = Math.floor(index / (adjectives.length * nouns.length));
  return `${adjectives[index % adjectives.length]}${round === 0 ? "" : round}${nouns[index % nouns.length]}`;
}
