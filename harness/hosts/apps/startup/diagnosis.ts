/** Explains a run of Linux servers that never got ready, or in which no operation succeeded, although no fault had an effect. */

import { nothingSucceeded } from "../../../check/checkers/liveness.ts";
import type { Recording } from "../../../check/checkers/recording.ts";
import type { NodeId } from "../../../protocol.ts";
import { shortened } from "../../../text/data.ts";
import { type Mask, withNames } from "../../../text/secrets.ts";
import type { Machine } from "../../machine/machine.ts";
import { LastLines, LastResponse } from "./last-output.ts";

const maxErrorLength = 400;

export class Diagnosis {
  /** By client. */
  private readonly responses = new Map<NodeId, LastResponse>();
  private readonly nodes = new Map<NodeId, { readonly machine: Machine; readonly output: LastLines }>();
  private readonly relays: readonly NodeId[];

  /** `relays` stand for the Services of Kubernetes, and run no program. */
  constructor(relays: readonly NodeId[]) {
    this.relays = relays;
  }

  /** Keeps the output of a server, or of a client that is a program. */
  watch(machine: Machine): void {
    const output = new LastLines();
    machine.onLine = (line) => output.add(line);
    this.nodes.set(machine.id, { machine, output });
  }

  /** Masked. */
  latestLineOf(node: NodeId): string | undefined {
    return this.nodes.get(node)?.output.latest;
  }

  responseOf(client: NodeId): LastResponse {
    const response = this.responses.get(client) ?? new LastResponse();
    this.responses.set(client, response);
    return response;
  }

  /** See `Recording.brokenSetUp`. `isReady`: whether the clients were able to begin. */
  explain(recording: Recording, isReady: boolean, mask: Mask = (text) => text): string[] | undefined {
    const problem = problemOf(recording, isReady);
    if (problem === undefined) return undefined;
    const failed = recording.history.findLast(({ reason }) => reason !== undefined);
    const errorLines =
      failed === undefined ? [] : [`the last error of ${failed.client}: ${shortened(mask(failed.reason!), maxErrorLength)}`];
    // The raw response is the hardest to read, so it comes last.
    const lines = [mask(problem), ...errorLines, ...this.outputLines(), ...this.responseLines(mask, failed?.client)];
    return lines.map((line) => withNames(line, [...this.nodes.keys()], mask));
  }

  private responseLines(mask: Mask, client = [...this.responses.keys()][0] ?? ""): string[] {
    const response = this.responses.get(client)?.describe(mask);
    return response === undefined ? [] : [`the last response that ${client} got, ${response}`];
  }

  /** Nodes with the same output share their lines. Silent clients are left out. */
  private outputLines(): string[] {
    const byOutput = new Map<string, NodeId[]>();
    for (const [id, { machine, output }] of this.nodes) {
      if (machine.ctx.spares.includes(id) || this.relays.includes(id)) continue;
      const key = output.select().join("\n");
      if (key === "" && !machine.ctx.servers.includes(id)) continue;
      byOutput.set(key, [...(byOutput.get(key) ?? []), id]);
    }
    return [...byOutput].flatMap(([output, ids]) => {
      if (output === "") return `${ids.join(", ")} printed nothing`;
      return [`${ids.join(", ")} printed:`, ...output.split("\n").map((line) => `  ${line}`)];
    });
  }
}

function problemOf(recording: Recording, isReady: boolean): string | undefined {
  const { history, stop, hostLimit, firstEffectsUs, deadlock, healthy } = recording;
  if (healthy?.calmFailures !== undefined) return healthy.calmFailures;
  if ((firstEffectsUs?.size ?? 0) > 0 || deadlock !== undefined || !nothingSucceeded(recording)) return undefined;
  if (stop === undefined) return history.length === 0 ? undefined : (hostLimit ?? "no operation succeeded, even without faults");
  if (stop.check === "cannot-host") return stop.sentence;
  return isReady ? undefined : (hostLimit ?? `the app never got ready: ${stop.sentence}`);
}
