/** Opens a process's encrypted connections, with the settings of its environment. */

import type fs from "node:fs";
import { TlsEngine } from "../../machine/tls/engine.ts";
import type { AppProcess } from "../app-process.ts";
import type { Socket } from "../builtins/net.ts";
import { notice } from "../diagnostics/notices.ts";
import { type ContextOptions, readContext } from "./context.ts";
import { type SocketOptions, TlsSocket } from "./socket.ts";

export interface ConnectOptions extends ContextOptions, SocketOptions {
  readonly secureContext?: object;
}

export class Connector {
  private readonly proc: AppProcess;
  private readonly files: () => Pick<typeof fs, "readFileSync">;
  private readonly contexts = new WeakMap<object, ContextOptions>();
  private engine: TlsEngine | undefined;
  private extraAuthorities: string | undefined;
  /** Set by `tls.setDefaultCACertificates`. */
  defaultAuthorities: ContextOptions["ca"];

  constructor(proc: AppProcess, files: () => Pick<typeof fs, "readFileSync">) {
    this.proc = proc;
    this.files = files;
  }

  /** Its options are read only by an encrypted connection, so a program that has none needs no valid certificates. */
  createSecureContext(options?: ContextOptions): object {
    const context = { context: {} };
    this.contexts.set(context, { ...options });
    return context;
  }

  /** `open` returns the plain socket, and is called only if the options are valid. For `verifies`, see `TlsSocket`. */
  connect(given: ConnectOptions, open: () => Socket, verifies: boolean): TlsSocket {
    const { proc } = this;
    const settings = this.contexts.get(given.secureContext!) ?? given;
    const context = readContext({ ...settings, ca: settings.ca || this.defaultAuthorities }, () => this.readExtraAuthorities());
    const { env } = proc.globals["process"] as NodeJS.Process;
    const options = { rejectUnauthorized: env["NODE_TLS_REJECT_UNAUTHORIZED"] !== "0", ...given };
    this.engine ??= new TlsEngine(() => proc.host.draw());
    return new TlsSocket(open(), { proc, engine: this.engine, context, options, verifies });
  }

  /** As in Node, the variable counts only as it was when the process started. */
  private readExtraAuthorities(): string {
    const path = this.proc.env["NODE_EXTRA_CA_CERTS"];
    try {
      this.extraAuthorities ??= path ? this.files().readFileSync(path, "latin1") : "";
    } catch (error) {
      notice("possible-cause", `NODE_EXTRA_CA_CERTS of ${this.proc.host.id} is ignored: ${(error as Error).message}`);
      this.extraAuthorities = "";
    }
    return this.extraAuthorities;
  }
}
