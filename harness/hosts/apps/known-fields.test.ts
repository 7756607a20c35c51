/** An unknown field of an app file is found at every depth. */

import { expect, it } from "vitest";
import { httpStub, mongodb, mysql, postgres, redis, smtp } from "../common/define.ts";
import { findUnknownField } from "./known-fields.ts";

const find = (app: object) => findUnknownField(app);
const role = (api: object) => ({ roles: { api } });

it.each([
  [{ isolate: true }, 'the app has the unknown field `isolate`; did you mean "isolation"?'],
  [{ timeout: undefined }, 'the app has the unknown field `timeout`; did you mean "timeoutMs"?'],
  [{ isolation: { readble: [] } }, '`isolation` has the unknown field `readble`; did you mean "readable"?'],
  [{ client: { go: ".", arg: [] } }, 'the client has the unknown field `arg`; did you mean "args"?'],
  [{ compose: { file: "a", profile: [] } }, '`compose` has the unknown field `profile`; did you mean "profiles"?'],
  [{ kubernetes: { charts: "." } }, '`kubernetes` has the unknown field `charts`; did you mean "chart"?'],
  [role({ comand: ["a"] }), 'the role api has the unknown field `comand`; did you mean "command"?'],
  [role({ command: ["a"], port: 1 }), 'the role api has the unknown field `port`; did you mean "ports"?'],
  [role({ command: ["a"], isolation: false }), "the role api has the unknown field `isolation`; expected one of command, cwd"],
  [role({ entry: "a", setup: { entry: "b", arg: [] } }), "the setup of the role api has the unknown field `arg`"],
  [role({ executable: "a", setup: [{ args: [] }, { env: {} }] }), "the setup of the role api has the unknown field `env`"],
  [role({ ...redis(), nodes: 2 }), "the role api has the unknown field `nodes`"],
  [role(mysql({ databse: "a" } as object)), 'the role api has the unknown field `databse`; did you mean "database"?'],
  [role(postgres({ setup: { command: ["a"], cdw: "." } } as object)), "the setup of the role api has the unknown field `cdw`"],
])("refuses %j", (app, sentence) => {
  expect(find(app)).toContain(sentence);
});

it("accepts known fields, and the user's own names for roles, variables, ports, flows and settings", () => {
  const roles = {
    api: { command: ["a"], env: { ANY: "1" }, ports: { any: 1 } },
    worker: { entry: "a", setup: "b" },
    tester: { commands: "./tests", env: {} },
    db: postgres({ setup: { entry: "a", files: [] }, settings: { any: 1 } }),
    documents: mongodb({ setup: { command: ["a"], cwd: "." } }),
    outside: httpStub({ responses: { "GET /any": {} } }),
    mail: smtp({ hosts: [] }),
  };
  expect(find({ roles, isolation: false, compose: "compose.yaml", kubernetes: ["a"], flows: { any() {} } })).toBeUndefined();
});

it.each([
  ["go", "entry"],
  ["page", "entry"],
  ["image", "services"],
])("names the conflict in a role with %s and %s", (kind, other) => {
  expect(find({ roles: { a: { [other]: "x", [kind]: "y" } } })).toBe(
    `the role a has \`${kind}\` and also \`${other}\`; remove one of them`,
  );
});
