import { expect, it } from "vitest";
import { Secrets } from "../../text/secrets.ts";
import { withoutSecrets } from "./secrets.ts";

it("keeps the inputs of a run, even if a password is part of a path", () => {
  const inputs = { processor: "any", programs: { initdb: "/usr/lib/postgresql/15/bin/initdb" }, files: {} };
  const result = withoutSecrets({ inputs, sentence: "logs in with postgres" }, new Secrets([{ PASSWORD: "postgres" }]));
  expect(result).toEqual({ inputs, sentence: "logs in with $PASSWORD" });
});

it("shows public names, except in what a signature is made of", () => {
  const secrets = new Secrets([{ DB: "postgres" }], undefined, ["postgres"]);
  const resultWith = (name: string) => ({
    signature: `led to by ${name}`,
    violation: { code: "error-exit", sentence: "postgres exits", waitsIn: name, data: { cause: `${name} exits` } },
    uncoded: { sentence: `${name} is wrong` },
  });
  expect(withoutSecrets(resultWith("postgres"), secrets)).toEqual(resultWith("$DB"));
});
