/**
 * The secrets that are known only during a run: those that the functions of an app file give to a process, and the cookies and tokens that a
 * service issues. Masked output enters the digest, so a run's mask has only what that run has learned, whatever ran before it in this thread.
 */

import { readFileSync } from "node:fs";
import { basicCredentialsIn, credentialsInData, generatedCredentialsInCode, type Variables } from "../../text/credentials.ts";
import { IssuedSecrets } from "../../text/issued-secrets.ts";
import { orElse } from "../../text/or-else.ts";
import { type Mask, Secrets, withoutTokens } from "../../text/secrets.ts";

/** What any run of this thread has learned. It only grows. */
export const learnedSecrets: Variables[] = [];

/** By the JSON of some settings: the positions of their credentials in `learnedSecrets`. Each process is started many times. */
const positions = new Map<string, readonly number[]>();
/** Settings that differ in each run must not fill the memory. */
const maxRemembered = 1_000;

/** Clients may log in with new passwords in each run. Beyond this many, only the run that uses a password masks it. */
const maxLogins = 100;

/** `secrets`: by their JSON. `key` identifies them all. */
const newRun = () => ({ secrets: new Map<string, Variables>(), key: "", issued: new IssuedSecrets() });
let ofRun = newRun();

export function beginRunSecrets(): void {
  ofRun = newRun();
}

function learnForRun(secret: Variables): void {
  const json = JSON.stringify(secret);
  if (ofRun.secrets.has(json)) return;
  ofRun.secrets.set(json, secret);
  ofRun.key += json;
}

function positionOf(secret: Variables): number {
  const known = learnedSecrets.findIndex((other) => JSON.stringify(other) === JSON.stringify(secret));
  return known >= 0 ? known : learnedSecrets.push(secret) - 1;
}

/** Learns the credentials among the variables, arguments or configuration files of a process. Returns `settings`. */
export function withSecretsLearned<Settings>(settings: Settings): Settings {
  const key = JSON.stringify(settings) ?? "";
  if (positions.size === maxRemembered) positions.clear();
  if (!positions.has(key)) positions.set(key, credentialsInData(settings).map(positionOf));
  for (const position of positions.get(key)!) learnForRun(learnedSecrets[position]!);
  return settings;
}

/** Learns the cookies, tokens and Basic credentials in a request or a response. */
export function learnFromHttp(message: string): void {
  ofRun.issued.learn(message);
  learnLogins(message);
}

/** Learns the Basic credentials in what a client sends. An app file may compute them, so that only their header shows them. */
export function learnLogins(sent: string): void {
  for (const secret of basicCredentialsIn(sent)) {
    learnForRun(secret);
    if (learnedSecrets.length < maxLogins) positionOf(secret);
  }
}

/**
 * The credentials that are written in an app file and in the modules that it imports, as in a header of its `operate`. A compose file or a chart
 * has its own reader.
 */
export function credentialsInAppFiles(paths: readonly string[]): Variables[] {
  const modules = paths.filter((path) => /\.(?:[cm]?[jt]sx?|json)$/.test(path));
  return modules.flatMap((path) => generatedCredentialsInCode(orElse(() => readFileSync(path, "utf8"), "")));
}

/** The mask of a system's runs. */
export class RunMask {
  private readonly given: readonly Variables[];
  private readonly names: readonly string[];
  private readonly byKey = new Map<string, Secrets>();

  /** `given`: the secrets that are known before any run. `names`: see `SecretsOptions`. */
  constructor(given: readonly Variables[], names: readonly string[] = []) {
    this.given = given;
    this.names = names;
  }

  /** Whether the current run has no known secret so far. */
  get isEmpty(): boolean {
    return this.secrets.isEmpty && ofRun.issued.isEmpty;
  }

  readonly mask: Mask = (text) => {
    const { secrets } = this;
    // A program may have keys of which seedquake knows none.
    const masked = secrets.isEmpty ? withoutTokens(text) : secrets.mask(text);
    return ofRun.issued.isEmpty ? masked : ofRun.issued.mask(masked);
  };

  private get secrets(): Secrets {
    let secrets = this.byKey.get(ofRun.key);
    if (secrets === undefined) {
      secrets = new Secrets([...this.given, ...ofRun.secrets.values()], { names: this.names });
      if (this.byKey.size === maxRemembered) this.byKey.clear();
      this.byKey.set(ofRun.key, secrets);
    }
    return secrets;
  }
}
