import { runInNewContext } from "node:vm";
import { parse } from "acorn";
import { expect, it } from "vitest";
import { declarationsOf } from "./declarations.ts";

/** Each runs `BODY` once. */
const scopes = ["f", "other"].flatMap((name) => [
  `{ let ${name}; BODY }`,
  `{ BODY class ${name} {} }`,
  `for (const ${name} of [0]) BODY`,
  `for (let ${name} in [0]) BODY`,
  `for (let ${name} = 0; ${name} < 1; ${name}++) BODY`,
  `switch (1) { case 1: BODY case 2: let ${name}; }`,
  `try { throw 0; } catch (${name}) { BODY }`,
  `try { throw {}; } catch ({ ${name} }) { BODY }`,
  `{ let ${name}; } BODY`,
  `{ async function ${name}() {} BODY }`,
  `switch (1) { case 1: BODY function* ${name}() {} }`,
]);

it("takes a function in a block for a global variable exactly if V8 does", () => {
  for (const outer of scopes)
    for (const inner of scopes) {
      const text = outer.replace("BODY", `{ ${inner.replace("BODY", "{ function f() {} }")} }`);
      const { kinds } = declarationsOf(parse(text, { ecmaVersion: "latest" }), text, false);
      expect(kinds.has("f"), text).toBe(runInNewContext(`${text}; "f" in globalThis`));
    }
});
