/** A model of a stack for tests, whose traffic follows a script. Its times are in ms. */

import type { Findings } from "../../../../../worlds/scenario.ts";
import type { Service } from "../../../../../worlds/servers/services.ts";
import type { Stage, StageListener } from "../../../../../worlds/servers/stage.ts";

export const services: readonly Service[] = [
  { name: "web", nodes: ["web"] },
  { name: "db", nodes: ["db"] },
  { name: "worker", nodes: ["worker-1", "worker-2"] },
];

export class ModelStack {
  nowUs = 0;
  listener: StageListener | undefined;
  readonly findings: Findings = {};
  orchestrator: Stage["orchestrator"];
  responseMs = 10;
  onRequest = (): void => {};
  private readonly events: { readonly atUs: number; readonly act: () => void }[] = [];
  private connections = 0;

  get stage(): Stage {
    return this as unknown as Stage;
  }

  get nowMs(): number {
    return this.nowUs / 1_000;
  }

  isReady(): boolean {
    return true;
  }

  after(ms: number, act: () => void): void {
    this.events.push({ atUs: this.nowUs + ms * 1_000, act });
    this.events.sort((a, b) => a.atUs - b.atUs);
  }

  every(ms: number, act: () => void): void {
    this.after(ms, () => {
      act();
      this.every(ms, act);
    });
  }

  send(from: string, to: string, packet: object): void {
    this.listener!.onSend(from, to, packet);
  }

  exchange(from: string, to: string, request = "PING", reply = "PONG"): void {
    const c = ++this.connections;
    this.send(from, to, { kind: "data", c, n: 0, ack: 0, bytes: request });
    this.send(to, from, { kind: "data", c: -c, n: 0, ack: 1, bytes: reply });
    this.send(from, to, { kind: "ack", c, ack: 1 });
  }

  offer({ id, client }: Parameters<Stage["offer"]>[0]): void {
    this.send(client, "web", { kind: "connect" });
    this.after(1, this.onRequest);
    this.after(this.responseMs, () => this.listener!.onReturn({ id, client: { id: client }, outcome: "ok" } as never));
  }

  wait(forUs: number, isOver?: () => boolean): void {
    const untilUs = this.nowUs + forUs;
    while (this.events.length > 0 && this.events[0]!.atUs <= untilUs) {
      const { atUs, act } = this.events.shift()!;
      this.nowUs = atUs;
      act();
      if (isOver?.()) return;
    }
    this.nowUs = untilUs;
  }
}
