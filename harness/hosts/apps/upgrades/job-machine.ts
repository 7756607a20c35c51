/** The machine of a Job that an upgrade runs. */

import type { MachineOrder } from "../../../sim/servers/machine.ts";
import { Machine } from "../../machine/machine.ts";

export class JobMachine extends Machine {
  /** It starts on the order "deploy". */
  override onStart(): void {}

  override onOrder(order: string, meaning?: MachineOrder): void {
    if (order !== "deploy") super.onOrder(order, meaning);
    else if (this.process === undefined) this.attend(() => this.boot());
  }
}
