/** The value of `init --command`, and the migrations that go with it. */

import { posix } from "node:path";
import { variableNameFor } from "../../../text/credential-names.ts";
import { credentialsInData, type Variables } from "../../../text/credentials.ts";
import { mapTexts } from "../../../text/masked-values.ts";
import { Secrets } from "../../../text/secrets.ts";
import { UsageError } from "../../usage.ts";
import type { Codebase } from "../survey/codebase.ts";

export interface Command {
  readonly words: readonly string[];
  /** The assignments before the program, as in `DEBUG=1 ./server`. */
  readonly env: Readonly<Record<string, string>>;
  /** The credentials that were typed, by the names of variables. `words` and `env` have {secret.NAME} in their places. */
  readonly secrets: Variables;
}

const example = '--command "uvicorn app.main:app --host 127.0.0.1 --port {port}"';

/** Splits at spaces outside quotes. No shell runs the command. @throws UsageError */
export function readCommand(text: string): Command {
  const refuse = (found: string): never => {
    throw new UsageError(`--command: expected a program and its arguments, found ${found}`, "init");
  };
  const quoted = /"([^"]*)"|'([^']*)'/g;
  const [odd] = /["'|&;<>`$\\]/.exec(text.replace(quoted, "")) ?? [];
  if (odd === '"' || odd === "'") refuse("a quote that is not closed");
  if (odd !== undefined)
    refuse(`${odd}, which needs a shell; put the command into a script, or write {port} for the port: ${example}`);
  const all = (text.match(/(?:[^\s"']|"[^"]*"|'[^']*')+/g) ?? []).map((word) => word.replace(quoted, "$1$2"));
  const start = all.findIndex((word) => !/^[A-Za-z_]\w*=/.test(word));
  if (start < 0) refuse(`no program; write it as in ${example}`);
  const env: Variables = Object.fromEntries(all.slice(0, start).map((word) => word.split(/=(.*)/s, 2)));
  const found = credentialsInData([env, all.slice(start)]);
  const secrets: Record<string, string> = {};
  const typed = new Secrets(found);
  const withPlaceholders = (part: string): string =>
    typed.refer(part).replace(/\{\{secret:([^{}]+)\}\}/g, (reference, id: string) => {
      const name = variableNameFor(id);
      secrets[name] = typed.resolve(reference, () => reference);
      return `{secret.${name}}`;
    });
  return { ...mapTexts({ words: all.slice(start), env }, withPlaceholders), secrets };
}

/** The command of the project's migration tool, from the same virtual environment or runner as the server's. */
export function migrationCommand(base: Codebase, { words }: Command): string[] | undefined {
  const [program = "", second] = words;
  const tool = (name: string): string[] => {
    if (second === "run" && /^(?:uv|poetry|pipenv|pdm)$/.test(posix.basename(program))) return [program, second, name];
    return [/(?:^|\/)bin\/[^/]+$/.test(program) ? program.replace(/[^/]+$/, name) : name];
  };
  const python = /(?:^|\/)python[\d.]*$/.test(program) ? [program] : tool("python3");
  const has = (file: string): boolean => base.kindOf(file) === "file";
  if (has("manage.py")) return [...python, "manage.py", "migrate"];
  if (has("alembic.ini")) return [...tool("alembic"), "upgrade", "head"];
  if (has("bin/rails")) return ["bin/rails", "db:migrate"];
  return has("artisan") ? ["php", "artisan", "migrate", "--force"] : undefined;
}
