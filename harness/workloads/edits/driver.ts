/** Drives a run of the workload `edits`: makes the planned edits, has the replicas compared at the end, and records both. */

import type { Recording, Settled } from "../../check/checkers/recording.ts";
import type { Comparison, EditsRecording } from "../../check/edits/recording.ts";
import type { Cluster } from "../../sim/index.ts";
import { parseDuration } from "../../text/units.ts";
import type { DriverContext, RunDriver, SettlePhase } from "../run-driver.ts";
import type { PlannedOperation } from "../workload.ts";
import { BusyReplicas } from "./busy-replicas.ts";
import { Editor } from "./editor.ts";
import { EndPhase } from "./end-phase.ts";
import { type EditSettings, parseSavedRule } from "./settings.ts";

export class EditsDriver implements Partial<RunDriver> {
  private readonly cluster: Cluster;
  private readonly context: DriverContext;
  private readonly rules: Pick<EditsRecording, "saved" | "hasItems" | "hasCustomEdits">;
  private readonly apartUs: number;
  private readonly editor: Editor;
  private readonly busyReplicas: BusyReplicas | undefined;
  private comparison: Comparison | undefined;

  constructor({ mix, saved, "tabs-apart": apart }: EditSettings, cluster: Cluster, context: DriverContext) {
    this.cluster = cluster;
    this.context = context;
    this.rules = { saved: parseSavedRule(saved)!, hasItems: mix.add > 0, hasCustomEdits: mix.custom > 0 };
    this.apartUs = parseDuration(apart)!;
    this.editor = new Editor(cluster, { ...this.rules, apartUs: this.apartUs });
    this.busyReplicas = context.limitsBusyReplicas === true ? new BusyReplicas(cluster, context.servers()) : undefined;
  }

  offer(planned: PlannedOperation): void {
    this.editor.offer(planned);
    this.busyReplicas?.countFrom(planned.atUs);
  }

  settle({ isExcused }: Pick<SettlePhase, "isExcused">): Settled {
    const { comparison, settled } = new EndPhase(this.cluster, this.context, {
      recording: () => this.edits,
      mayBeBusyUntil: (atUs) => this.busyReplicas?.countFrom(atUs),
      apartUs: this.apartUs,
    }).run(isExcused);
    this.comparison = comparison;
    return settled;
  }

  record(): Pick<Recording, "edits"> {
    return { edits: this.edits };
  }

  private get edits(): EditsRecording {
    const { servers, lives, destroyed } = this.cluster;
    const profiles = Object.fromEntries(servers.map((id) => [id, lives!.profileOf(id)]).filter(([, name]) => name !== undefined));
    const replicaCount = this.context.servers().length;
    const hasOtherServers = servers.length > replicaCount;
    return {
      ...this.rules,
      replicaCount,
      hasOtherServers,
      lives: [...lives!.events],
      ...(lives!.discarded.length > 0 && { discarded: [...lives!.discarded] }),
      profiles,
      destroyed,
      comparison: this.comparison,
    };
  }
}
