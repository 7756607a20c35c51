/** A git repository with one kind of system, and a second scenario that always passes. */

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { type } from "../../../dev/testing/command.ts";
import type { Summary } from "../../../report/reporters/summary-schema.ts";
import { type Edit, type Kind, writeImage } from "./kinds.ts";

export interface Result {
  readonly status: number | null;
  readonly text: string;
}

export const scenarioFile = "scenarios/store.yaml";

function scenarioOf({ system, plan, workload = "key-value", fault = "kill" }: Kind): string {
  if (plan !== undefined) return JSON.stringify({ ...system, ...plan, runs: 2 });
  return JSON.stringify({
    ...system,
    clients: 1,
    workload: { [workload]: { operations: 20, within: "2s", keys: 3, mix: { read: 1, write: 1 } } },
    faults: [{ [fault]: "any", at: "1s", for: "50ms" }],
    strategy: "random",
    runs: 2,
  });
}

/** A temporary folder in which git and seedquake run. */
export class Repository {
  /** It holds the project and its copies. */
  readonly parent = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-contract-")));
  readonly folder = join(this.parent, "project");

  write(name: string, contents: string | Buffer): void {
    mkdirSync(dirname(join(this.folder, name)), { recursive: true });
    writeFileSync(join(this.folder, name), contents, { mode: 0o755 });
  }

  read(name: string): string {
    return readFileSync(join(this.folder, name), "utf8");
  }

  /** `out`: a reports folder. */
  campaignsIn(out: string): Summary["campaigns"] {
    return (JSON.parse(this.read(`${out}/summary.json`)) as Summary).campaigns;
  }

  /** Returns the folder of the copy. */
  copy(name: string): string {
    cpSync(this.folder, join(this.parent, name), { recursive: true });
    return join(this.parent, name);
  }

  async seedquake(line: string, folder = this.folder): Promise<Result> {
    const { status, out, err } = await type(folder, ...line.split(" "));
    return { status, text: out + err };
  }

  remove(): void {
    rmSync(this.parent, { recursive: true, force: true });
  }

  git(...args: readonly string[]): void {
    const settings = ["user.name=x", "user.email=x@example.org", "commit.gpgsign=false"];
    execFileSync("git", [...settings.flatMap((one) => ["-c", one]), ...args], { cwd: this.folder, stdio: "pipe" });
  }

  commit(subject: string): void {
    this.git("add", ".");
    this.git("commit", "--allow-empty", "-qm", subject);
  }
}

export class Project extends Repository {
  private readonly kind: Kind;

  constructor(kind: Kind) {
    super();
    this.kind = kind;
  }

  /** Commits the correct system. */
  async create(): Promise<void> {
    this.write("package.json", '{ "type": "module" }');
    this.write("package-lock.json", "{}");
    this.write(".gitignore", "images.tar\nout\nreports\n");
    this.write(scenarioFile, scenarioOf(this.kind));
    this.write("scenarios/other.yaml", "protocol: raft\nworkload: { register: { operations: 6, within: 2s } }\nruns: 1\n");
    for (const [name, text] of Object.entries(this.kind.files)) this.write(name, text);
    this.edit();
    if (this.kind.needsImage) await writeImage(this.folder);
    this.git("init", "-q");
    this.commit("first");
  }

  /** Returns to that commit, and keeps the reports. */
  reset(): void {
    this.git("checkout", "-q", ".");
    this.git("clean", "-qfd");
  }

  /** Replaces the earlier edits. */
  edit(...edits: readonly Edit[]): void {
    const [name, contents] = this.kind.edited;
    this.write(name, contents(edits.join() || "none", this.folder));
  }
}
