/** A machine whose process starts with the code and the files of the version that the machine has at that moment. */

import type { Context } from "../../../protocol.ts";
import type { Version } from "../../../sim/model/rollout.ts";
import type { MachineOrder } from "../../../sim/servers/machine.ts";
import { Machine } from "../../machine/machine.ts";
import type { MachineOptions } from "../../machine/options.ts";
import type { Exit, Launcher, Process } from "../../machine/process.ts";

export interface MachineVersions {
  current(): Version;
  optionsOf(version: Version): MachineOptions;
  /** The role's new `setup`, while it has yet to succeed on this machine's disk. */
  pendingSetup(): Launcher | undefined;
  onSetupDone(): void;
}

export class VersionedMachine extends Machine {
  private readonly versions: MachineVersions;
  private isInSetup = false;

  /** `options.image`: the disk with which the machine was first started. */
  constructor(ctx: Context, options: MachineOptions, versions: MachineVersions) {
    super(ctx, options);
    this.versions = versions;
  }

  override onOrder(order: string, meaning?: MachineOrder): void {
    if (order === "deploy" && this.isFinished) this.attend(() => this.boot());
    else super.onOrder(order, meaning);
  }

  override exited(process: Process, exit: Exit): void {
    super.exited(process, exit);
    if (!this.isInSetup || !this.isFinished) return;
    this.versions.onSetupDone();
    this.kernel.after(0, () => this.boot());
  }

  protected override boot(): void {
    const version = this.versions.current();
    const setup = version === "new" ? this.versions.pendingSetup() : undefined;
    this.isInSetup = setup !== undefined;
    this.options = { ...this.versions.optionsOf(version), ...(setup && { launch: setup }) };
    super.boot();
  }
}
