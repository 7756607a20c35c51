/** What the rewriting of imports changes, and what it must leave alone. */

import { expect, it } from "vitest";
import { bindImports } from "./constant-imports.ts";

it("binds renamed imports on the same lines", () => {
  expect(bindImports('/** A. */\nimport {\n  a,\n  b as c\n} from "./x.ts";\nc(a);', [])).toBe(
    '/** A. */\nimport * as __module10 from "./x.ts"; const {\n  a,\n  b: c\n} = __module10;\nc(a);',
  );
});

it("leaves packages, variables and programs in strings alone", () => {
  const code =
    'import { join } from "node:path";\nimport { b, count } from "./y.ts";\nconst text = `\nimport { a } from "./x.ts";`;\n/* end */';
  expect(bindImports(code, ["count"])).toBe(code);
});
