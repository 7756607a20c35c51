/**
 * The secrets of `race`. The tests keep the user's environment and read the project's .env files, so those are secrets of the run, as are the
 * credentials on the command line. A race file has a reference in place of each credential.
 */

import { readProjectEnvFiles } from "../../hosts/common/env-files.ts";
import { environmentSecrets, maskOutput, rememberSecrets } from "../../project/output-mask.ts";
import { credentialsAround, typedName, withVariables } from "../../project/secret-variables.ts";
import { maskingOf, type ScenarioSecrets, withoutSecrets } from "../../run/secrets.ts";
import { credentialsInData, type Variables } from "../../text/credentials.ts";
import { mapTexts } from "../../text/masked-values.ts";
import { type Mask, printedSettingsIn, Secrets } from "../../text/secrets.ts";
import { routesOf } from "../../web/test-suites/findings.ts";
import type { SavedRace, SuiteFinding, SuiteResult } from "../../web/test-suites/result.ts";
import { UsageError } from "../usage.ts";
import type { Invocation } from "./flags.ts";
import { testName } from "./summary.ts";

/** Tests may print a new password for each user that they create. */
const maxPrinted = 100;

const assignmentOf = (text: string): [name: string, value: string] => text.split(/=(.*)/s, 2) as [string, string];

/** The names in a finding that reports show, even if a variable has one as its value. */
function namesIn({ race, effects, statements }: SuiteFinding): string[] {
  const tables = statements.flatMap(({ statement: { reads = [], writes = [] } }) => [...reads, ...writes]);
  return [race.route, race.test.file, ...effects.map(({ name }) => name), ...tables];
}

export class RaceSecrets {
  /** The invocation with references in place of its credentials, for reports and race files. */
  readonly stored: Invocation;
  private readonly variables: readonly Variables[];
  private readonly ofOutput: Secrets;
  /** The settings that the tests have printed, by their JSON. */
  private readonly printed = new Map<string, Variables>();
  private readonly credentials: Secrets;
  /** Those to which a race may refer. The title of a test can have any value of an env file. */
  private readonly referable: readonly Variables[];

  /** `invocation` has its real values. */
  constructor(invocation: Invocation) {
    const { command, setup, start, env } = invocation;
    const envFiles = readProjectEnvFiles(process.cwd());
    const typed = credentialsInData([Object.fromEntries(env.map(assignmentOf)), command, setup, start]);
    this.variables = [...environmentSecrets(), ...envFiles, ...typed];
    // A typed value may replace a variable of the same name, as a test key replaces the real one. So its reference has a name of its own.
    const renamed = typed.flatMap((one) => Object.entries(one)).map(([name, value]) => ({ [typedName(name)]: value }));
    const credentials = [...credentialsAround(envFiles), ...renamed];
    this.credentials = new Secrets(credentials);
    this.referable = [...credentials, ...envFiles];
    this.ofOutput = new Secrets(this.variables, { names: [process.cwd()], hidesTokens: "always" });
    rememberSecrets(this.ofOutput);
    const { refer } = this.credentials;
    // A variable is taken from the environment as a whole.
    const storedEnv = env.map((text) => {
      const [name, value] = assignmentOf(text);
      return refer(value) === value ? text : `${name}={{secret:${process.env[name] === value ? name : typedName(name)}}}`;
    });
    this.stored = { ...invocation, ...mapTexts({ command, setup, start }, refer), env: storedEnv };
  }

  /** For the output of the tests. A key that they print from their own configuration is then masked in the result too. */
  readonly mask: Mask = (text) => {
    for (const setting of printedSettingsIn(text))
      if (this.printed.size < maxPrinted) this.printed.set(JSON.stringify(setting), setting);
    return this.ofOutput.mask(text);
  };

  private maskingFor(names: readonly string[]): ScenarioSecrets {
    // A credential in a route is no name. Otherwise it would be in the names of files, and a baseline would not have the route of the result.
    return maskingOf(this.variables, { names: names.map(maskOutput), learned: [...this.printed.values()], mayHaveOthers: true });
  }

  maskFinding(finding: SuiteFinding): SuiteFinding {
    const masked = withoutSecrets(finding, this.maskingFor(namesIn(finding)));
    const { race } = finding;
    // The words of a title or a route are in the source code, so they stay, unless they are a credential.
    const { test, partner, variation, logTables, dataTables = [] } = race;
    const others = partner === undefined ? [] : [partner.route, partner.test.file, testName(partner.test)];
    const names = [...namesIn(finding), testName(test), variation, ...others, ...logTables, ...dataTables];
    const { refer } = new Secrets(this.referable, { names: names.map(this.credentials.refer) });
    return { ...masked, race: mapTexts(race, refer) };
  }

  maskResult({ findings, ...rest }: SuiteResult): SuiteResult {
    const names = [...findings.flatMap(namesIn), ...rest.coverage.operations.map(({ name }) => name), ...rest.dataTables];
    return {
      ...withoutSecrets(rest, this.maskingFor(names)),
      findings: findings.map((one) => this.maskFinding(one)),
    };
  }

  /** `onMissing` gets a reference that has no value here. By default, such a race is simply not met. */
  resolveRace(race: SavedRace, onMissing = (id: string): string => id): SavedRace {
    const secrets = new Secrets(this.referable);
    return mapTexts(race, (text) => secrets.resolve(text, (id) => process.env[id] ?? onMissing(id)));
  }

  /** A saved race with `$NAME` in place of its references, as a masked result has its routes and tests. */
  asReported(race: SavedRace): SavedRace {
    const resolved = this.resolveRace(race, (id) => `$${id.replace(/\W.*/, "")}`);
    return mapTexts(resolved, this.maskingFor([...routesOf(resolved), resolved.test.file]).all.mask);
  }

  savedAsReported<Saved extends { readonly race: SavedRace }>(saved: readonly Saved[]): Saved[] {
    return saved.map((one) => ({ ...one, race: this.asReported(one.race) }));
  }
}

/** @throws UsageError always */
export function refuseMissing(file: string, part: "command" | "race", name: string): never {
  throw new UsageError(
    `${file}: the ${part} refers to {{secret:${name}}}, which is not set; set ${name} in the environment, or write the value in place of the reference`,
    "race-file",
  );
}

/** The invocation of a race file, with the values to which it refers. @throws UsageError if one of them is not set */
export function withSecretValues(stored: Invocation, file: string): Invocation {
  return withVariables(stored, (name) => refuseMissing(file, "command", name));
}

/** Masks output that arrives in pieces. A secret may lie across two of them, so only whole lines pass until `end` is called. */
export function maskingLines(mask: Mask, write: (text: string) => void): { add(text: string): void; end(): void } {
  let rest = "";
  return {
    add(text) {
      const end = text.lastIndexOf("\n") + 1;
      if (end > 0) write(mask(rest + text.slice(0, end)));
      rest = end > 0 ? text.slice(end) : rest + text;
    },
    end: () => write(mask(rest)),
  };
}
