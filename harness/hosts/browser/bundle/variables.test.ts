import { expect, it } from "vitest";
import { variablesReadBy } from "./variables.ts";

it.each([
  ['if (A === "true") postMessage(0);', ["VITE_A"]],
  ["postMessage(!!A);", ["VITE_A"]],
  ["postMessage(A || B);", ["VITE_A", "VITE_B"]],
  ['var name = A + "_v1"; postMessage(name);', ["VITE_A"]],
  ['var unused = A, flag = B === "true"; postMessage(flag);', ["VITE_B"]],
  ['var unused = A === "true"; postMessage(0);', []],
  [`var title = \`Notes \${A}\`, api = A + "/api", both = "v" + A + B; postMessage(0);`, []],
  [`postMessage(\`db_\${A}\`, B ?? "default");`, ["VITE_A", "VITE_B"]],
  ["if (A) postMessage(B ? 1 : 2);", ["VITE_A", "VITE_B"]],
  ["postMessage(A ?? B);", ["VITE_A", "VITE_B"]],
  ["postMessage(A !== undefined, typeof B);", ["VITE_A", "VITE_B"]],
  ["if (import.meta.env.DEV) postMessage(A); else postMessage(B);", ["VITE_B"]],
  ["var { VITE_C } = import.meta.env; postMessage(VITE_C);", ["VITE_C"]],
  ['A ??= "default";', ["VITE_A"]],
])("%s reads %j", async (code, names) => {
  expect(await variablesReadBy(code.replace(/\b[AB]\b/g, "import.meta.env.VITE_$&"), "production")).toEqual(names);
});
