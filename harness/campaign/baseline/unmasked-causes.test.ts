/** The causes of baselines that were recorded before a password was masked. */

import { expect, it } from "vitest";
import { Secrets } from "../../text/secrets.ts";
import { currentCause } from "./unmasked-causes.ts";

const { mask } = new Secrets([{ PASSWORD: "plum-tree" }]);

it.each([
  ["no login with # or plum-tree", "no login with $TOKEN or $PASSWORD", true],
  ["no login with # plum-tree", "no login with #", true],
  ["no login with plum-tree", "no disk with $PASSWORD", false],
  ["no login with #", "no login with $PASSWORD", false],
])("%s is now %s: %s", (known, found, isSame) => {
  expect(currentCause(known, [found], mask)).toBe(isSame ? found : known);
});
