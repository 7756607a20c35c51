/** Nothing keeps a `command` from the user's own database. This ends the search before it has written much to that. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { App } from "../../app/define.ts";
import type { Gate } from "../gate/gate.ts";
import type { AppFiles, Cast } from "../orders.ts";

/** Some POST requests need no database. */
const maxWritesWithoutDatabase = 3;

export class DatabaseUse {
  /** The app must reach one of these nodes. Empty if it has no `command` role. */
  private readonly databases: readonly string[];
  /** Holds the refusal, since each start of the app has a supervisor of its own. */
  private readonly file: string;

  constructor({ roles }: App, { servers, env }: Cast, { kept, bundle }: AppFiles) {
    const services = servers.flatMap(({ id, role }) => {
      const fields = roles[role]!;
      return "service" in fields ? [{ id, service: fields.service }] : [];
    });
    // Sessions in Redis do not show where the data is.
    const main = services.filter(({ service }) => service !== "redis");
    const hasCommand = Object.values(roles).some((role) => "command" in role);
    this.databases = hasCommand ? (main.length > 0 ? main : services).map(({ id }) => id) : [];
    this.file = join(
      kept,
      `refused-${createHash("sha256")
        .update(JSON.stringify([bundle, env]))
        .digest("hex")
        .slice(0, 16)}`,
    );
  }

  /** @throws the sentence with which an earlier start was ended */
  refuseAgain(): void {
    if (existsSync(this.file)) throw new Error(readFileSync(this.file, "utf8"));
  }

  /** Called after each response. */
  check({ reached, writeCount }: Gate, fail: (sentence: string) => void): void {
    const { databases } = this;
    if (writeCount < maxWritesWithoutDatabase || databases.length === 0 || databases.some((id) => reached.has(id))) return;
    const sentence = `${writeCount} writes have succeeded, but no request has sent a statement to ${databases.join(" or ")}, so the app may be changing a database of your own; pass it node.address() under \`env\`, and check that none of its settings overrides that`;
    writeFileSync(this.file, sentence);
    fail(sentence);
  }
}
