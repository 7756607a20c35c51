/** Where the failing runs near a shrunk failure differ from the passing ones. campaign/findings/hints/ finds it. */

/** A block of code that the failing runs have in common. */
export interface HintPlace {
  /** The innermost function around it that has a name. */
  readonly function: string;
  /** Its file, relative to the working directory, and its line: "node_modules/sharedb/lib/client/doc.js:812". */
  readonly line: string;
  /** The node at which the shrunk run first ran it, and when, in µs of virtual time. */
  readonly node: string;
  readonly atUs: number;
  /** How many of the failing runs ran it, and how many of the passing ones. */
  readonly inFailing: number;
  readonly inPassing: number;
}

/** It is no cause: the mistake may lie earlier, or in other code. */
export interface Hint {
  /** How many runs had the same kind of violation, the shrunk run included, and how many passed. */
  readonly failing: number;
  readonly passing: number;
  /** In the order in which the shrunk run reached them. */
  readonly places: readonly HintPlace[];
}
