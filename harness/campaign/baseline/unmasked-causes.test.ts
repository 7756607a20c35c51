/** The causes of baselines that were recorded before a password was masked. */

import { expect, it } from "vitest";
import { Secrets } from "../../text/secrets.ts";
import { currentCause } from "./unmasked-causes.ts";

const secrets = new Secrets([{ PASSWORD: "plum-tree", DB: "postgres", HOST: "localhost:3000" }]);

it.each([
  ["no login with # or plum-tree", "no login with $TOKEN or $PASSWORD", true],
  ["no login with # plum-tree", "no login with #", true],
  ["$DB cannot reach $HOST", "postgres cannot reach #", true],
  ["no login with plum-tree", "no disk with $PASSWORD", false],
  ["no login with #", "no login with $PASSWORD", false],
])("%s is now %s: %s", (known, found, isSame) => {
  expect(currentCause(known, [found], secrets)).toBe(isSame ? found : known);
});
