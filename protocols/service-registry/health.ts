/** The health of an instance: it changes only after several equal results in a row, so that a lost message changes nothing. */

export interface Thresholds {
  /** How many passed checks in a row make a failing instance pass. */
  readonly rise: number;
  /** How many failed checks in a row make a passing instance fail. */
  readonly fall: number;
}

export interface Health {
  readonly passing: boolean;
  /** How many checks in a row have contradicted `passing`. */
  readonly against: number;
}

/** A new instance has to pass its first check only: nothing speaks against it. */
export const unchecked: Health = { passing: true, against: 0 };

export function judge({ passing, against }: Health, passed: boolean, { rise, fall }: Thresholds): Health {
  if (passed === passing) return { passing, against: 0 };
  return against + 1 < (passing ? fall : rise) ? { passing, against: against + 1 } : { passing: passed, against: 0 };
}
