/** Mutants of CASPaxos. Each changes one decision. */

import type { Mutant, NodeId, Request } from "../../harness/protocol.ts";
import type { RegisterOp } from "../../harness/workloads/read-write-cas.ts";
import { type CasContext, CasPaxos } from "./caspaxos.ts";
import type { Message, Promised, Responses, Result, Slot } from "./messages.ts";

class RacesAcrossFlush extends CasPaxos {
  override onMessage(_from: NodeId, message: Message): Promise<Responses[Message["type"]]> {
    return this.vote(message);
  }
}

class RespondsBeforeFlush extends CasPaxos {
  protected override async save(key: string, slot: Slot): Promise<void> {
    this.ctx.disk.write(key, slot);
    void this.ctx.disk.flush();
    this.slots[key] = slot;
  }
}

class AcceptsAnyBallot extends CasPaxos {
  protected override isOutdated(message: Message, slot: Slot): boolean {
    return message.type === "prepare" && super.isOutdated(message, slot);
  }
}

class TakesFirstPromise extends CasPaxos {
  protected override newest([first]: readonly Promised[]): Promised {
    return first!;
  }
}

class QuorumOfHalf extends CasPaxos {
  protected override majority(): number {
    return Math.max(1, Math.floor(this.ctx.nodes().length / 2));
  }
}

class ReadSkipsAccept extends CasPaxos {
  protected override async propose(request: Request<RegisterOp>): Promise<Result | undefined> {
    if (request.op.f !== "read") return super.propose(request);
    const key = request.op.key ?? "register";
    return (await this.prepare(key, this.nextBallot(key))).value;
  }
}

function mutant(name: string, Wrong: new (ctx: CasContext) => CasPaxos, breaks: string): Mutant {
  return { name, breaks, create: (ctx) => new Wrong(ctx) };
}

export const mutants: readonly Mutant[] = [
  mutant(
    "races-across-flush",
    RacesAcrossFlush,
    "An acceptor handles the next call while it awaits the flush of the last, so it checks that call's ballot against an outdated slot.",
  ),
  mutant(
    "responds-before-flush",
    RespondsBeforeFlush,
    "An acceptor begins its flush but does not await it, so a crash just after the response loses what it has promised or accepted.",
  ),
  mutant("accepts-any-ballot", AcceptsAnyBallot, "An acceptor checks the ballot of a prepare, but not that of an accept."),
  mutant(
    "takes-first-promise",
    TakesFirstPromise,
    "A proposer changes the value of the first promise, and not that of the highest ballot.",
  ),
  mutant(
    "quorum-of-half",
    QuorumOfHalf,
    "A proposer waits for floor(n/2) acceptors instead of more than half, so two quorums need not overlap.",
  ),
  mutant(
    "read-skips-accept",
    ReadSkipsAccept,
    "A read returns the newest value of its promises without having it accepted, so a later read may return an older one.",
  ),
];
