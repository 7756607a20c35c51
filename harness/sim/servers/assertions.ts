/** The check that a project's own assertions and test commands make. */

export const assertionsCheck = "assertions";

/** The codes of that check's violations. `cause` in their data is the message of the assertion, or the name of the command. */
export const assertionCodes = ["assertion-failed", "command-failed", "command-timeout"] as const;

export const isAssertionCode = (code: string | undefined): code is (typeof assertionCodes)[number] =>
  assertionCodes.some((one) => one === code);
