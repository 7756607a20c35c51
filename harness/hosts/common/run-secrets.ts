/**
 * The secrets that are known only during a run: those that the functions of an app file give to a process, and the cookies and tokens that a
 * service issues. Masked output enters the digest, so a run's mask has only what that run has learned, whatever ran before it in this thread.
 */

import { readFileSync } from "node:fs";
import { credentialsInData, generatedCredentialsInCode, type Variables } from "../../text/credentials.ts";
import { IssuedSecrets } from "../../text/issued-secrets.ts";
import { orElse } from "../../text/or-else.ts";
import { type Mask, Secrets } from "../../text/secrets.ts";

/** What any run of this thread has learned. It only grows. */
export const learnedSecrets: Variables[] = [];

/** By the JSON of some settings: the positions of their credentials in `learnedSecrets`. Each process is started many times. */
const positions = new Map<string, readonly number[]>();
/** Settings that differ in each run must not fill the memory. */
const maxRemembered = 1_000;

let ofRun = { positions: new Set<number>(), key: "", issued: new IssuedSecrets() };

export function beginRunSecrets(): void {
  ofRun = { positions: new Set(), key: "", issued: new IssuedSecrets() };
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
  for (const position of positions.get(key)!) ofRun.positions.add(position);
  ofRun.key = [...ofRun.positions].join();
  return settings;
}

/** Learns the cookies and tokens in a request or a response. */
export function learnFromHttp(message: string): void {
  ofRun.issued.learn(message);
}

/** The credentials that are written in an app file, as in a header of its `operate`. A compose file or a chart has its own reader. */
export function credentialsInAppFile(path: string): Variables[] {
  return /\.[cm]?[jt]sx?$/.test(path) ? generatedCredentialsInCode(orElse(() => readFileSync(path, "utf8"), "")) : [];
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

  /** Whether the current run has nothing to hide so far. */
  get isEmpty(): boolean {
    return this.secrets.isEmpty && ofRun.issued.isEmpty;
  }

  readonly mask: Mask = (text) => {
    const masked = this.secrets.mask(text);
    return ofRun.issued.isEmpty ? masked : ofRun.issued.mask(masked);
  };

  private get secrets(): Secrets {
    let secrets = this.byKey.get(ofRun.key);
    if (secrets === undefined) {
      const learned = [...ofRun.positions].map((position) => learnedSecrets[position]!);
      secrets = new Secrets([...this.given, ...learned], { names: this.names });
      if (this.byKey.size === maxRemembered) this.byKey.clear();
      this.byKey.set(ofRun.key, secrets);
    }
    return secrets;
  }
}
