/** Mutants of Chubby. Each changes one decision. Ids such as L10 are rows of a catalogue of known bugs. */

import type { Context, Ms, Mutant, NodeId, Options } from "../../harness/protocol.ts";
import { type Rules, rules } from "./cell.ts";
import { ChubbyClient } from "./client.ts";
import type { MasterState, PendingKeepAlive } from "./master-state.ts";
import type { Call, Content, SessionId } from "./messages.ts";
import { client, type Parts, server } from "./nodes.ts";
import { ChubbyServer } from "./server.ts";
import { ClientSession, driftShare, type SessionEvents } from "./session.ts";

class NoLockDelay extends ChubbyServer {
  protected override rules(): Rules {
    return { ...rules, lost: "free" };
  }
}

class GenerationNotRaised extends ChubbyServer {
  protected override rules(): Rules {
    return { ...rules, generation: ({ generation }) => Math.max(1, generation) };
  }
}

class InheritsNoLeases extends ChubbyServer {
  protected override inheritedLeaseMs(): Ms {
    return 0;
  }
}

class OpensAtOnce extends ChubbyServer {
  protected override inherit(masterState: MasterState, id: SessionId): void {
    super.inherit(masterState, id);
    masterState.unacknowledged.delete(id);
  }
}

class TakesOldEpochs extends ChubbyServer {
  protected override isOfEpoch(): boolean {
    return true;
  }
}

class KeepsUnconfirmed extends ChubbyServer {
  protected override confirm(session: SessionId, waiting: PendingKeepAlive): void {
    const { masterState } = this;
    if (masterState === undefined) return;
    const standing = { epoch: masterState.epoch, alive: masterState.sessions.has(session) };
    this.keep({ ...waiting, session, askedMs: this.ctx.elapsed() }, standing);
  }
}

class PromisesWhileEnding extends ChubbyServer {
  protected override stopKeeping(): void {
    // Continues to answer keep-alives.
  }
}

class WritesAtOnce extends ChubbyServer {
  protected override mayWrite(): boolean {
    return true;
  }
}

class CachableWhileWriting extends ChubbyServer {
  protected override isCachable(): boolean {
    return true;
  }
}

class TakesAnyAcknowledgement extends ChubbyServer {
  protected override isSameOrOlder(): boolean {
    return true;
  }
}

class AnnouncesTooEarly extends ChubbyServer {
  protected override onWrite(masterState: MasterState, from: NodeId, call: Call, file: string): void {
    const generation = (this.cell.files[file]?.content ?? 0) + 1;
    for (const session of masterState.sessions.values())
      if (session.interests.has(file)) this.notifySession(masterState, session, { kind: "modified", file, generation });
    super.onWrite(masterState, from, call, file);
  }
}

class NoGrace extends ClientSession {
  protected override onLeaseOver(): void {
    super.onLeaseOver();
    this.expire();
  }
}

class ServesInJeopardy extends ClientSession {
  protected override onLeaseOver(): void {
    const cached = [...this.cache];
    super.onLeaseOver();
    for (const [file, content] of cached) this.cache.set(file, content);
  }
  protected override mayServe(): boolean {
    return true;
  }
}

class CountsFromTheAnswer extends ClientSession {
  protected override leaseEnd(_sentMs: Ms, nowMs: Ms, _heldMs: Ms, leaseMs: Ms = 0): Ms {
    return nowMs + leaseMs * (1 - driftShare);
  }
}

class CachesWhatIsInvalid extends ClientSession {
  protected override mayKeep(_file: string, _content: Content): boolean {
    return this.isSafe;
  }
}

function mutant(name: string, wrong: Parts, breaks: string, id?: string): Mutant {
  return {
    name,
    breaks,
    create: (ctx: Context, options: Options) => server(ctx, options, wrong),
    createClient: (ctx, options) => client(ctx, options, wrong),
    ...(id !== undefined && { id }),
  };
}

/** Parts with a client that uses this class for its sessions. */
function withSession(Session: typeof ClientSession): Parts {
  class Wrong extends ChubbyClient {
    protected override newSession(id: SessionId, epoch: number, askedMs: Ms, events: SessionEvents): ClientSession {
      return new Session(id, epoch, askedMs, this.ctx as never, this.settings, events);
    }
  }
  return { client: Wrong };
}

export const mutants: readonly Mutant[] = [
  mutant(
    "no-lock-delay",
    { server: NoLockDelay },
    "A lock is free as soon as its holder's session is lost, so late messages of the old holder arrive while the next one is working (Chubby's lock-delay prevents this, §2.4).",
    "L10",
  ),
  mutant(
    "generation-not-raised",
    { server: GenerationNotRaised },
    "The lock generation number does not increase when another session gets the lock, so old and new sequencers are equal.",
  ),
  mutant(
    "inherits-no-leases",
    { server: InheritsNoLeases },
    "A new master considers the leases of existing sessions expired, instead of extending them to the maximum that its predecessor may have granted (§2.9, step 3).",
  ),
  mutant(
    "opens-at-once",
    { server: OpensAtOnce },
    "A new master executes calls before every session has acknowledged the fail-over, so it does not know which clients cache the files that it changes (§2.9, step 6).",
  ),
  {
    ...mutant(
      "takes-old-epochs",
      { server: TakesOldEpochs },
      "A new master accepts keep-alives of the previous epoch, so an acknowledgement of its predecessor's events counts for its own (§2.9, step 1).",
    ),
    needs: {
      scenario: "mutants/chubby-old-epochs.yaml",
      why: "one client must write and another read within the few hundred ms between the new master's first keep-alives and the end of its predecessor's leases: the general scenario sends too few requests",
    },
  },
  mutant(
    "keeps-unconfirmed",
    { server: KeepsUnconfirmed },
    "A master extends leases without checking that it still is the master, so one that is cut off grants leases that its successor does not know (the master lease, §2.1).",
  ),
  mutant(
    "promises-while-ending",
    { server: PromisesWhileEnding },
    "A master continues to answer a session's keep-alives after it has proposed to end the session (check and action are not atomic).",
  ),
  mutant(
    "writes-at-once",
    { server: WritesAtOnce },
    "A write sends invalidations to clients that cache the file but does not wait for their acknowledgements (§2.7).",
  ),
  mutant(
    "cachable-while-writing",
    { server: CachableWhileWriting },
    'Content that is read while a write waits for invalidations may be cached, and is not invalidated when the write is executed ("the node is treated as uncachable", §2.7).',
  ),
  {
    ...mutant(
      "takes-any-acknowledgement",
      { server: TakesAnyAcknowledgement },
      "The acknowledgement of an invalidation counts for a copy that the client has read since, so the next write does not wait for that copy (found by the harness in the first version of this protocol).",
    ),
    needs: {
      scenario: "mutants/chubby-invalidation-overtakes.yaml",
      why: "two writes of one file must overlap, with a read between two acknowledgements and another write soon after",
    },
  },
  mutant(
    "announces-too-early",
    { server: AnnouncesTooEarly },
    'Clients are notified of a change before it is executed, and then read the old content ("delivered after the corresponding action has taken place", §2.5).',
  ),
  mutant(
    "no-grace",
    withSession(NoGrace),
    "A client gives up its session as soon as its lease expires, so every fail-over that takes longer than a lease ends sessions that the next master would have continued (§2.8).",
  ),
  mutant(
    "serves-in-jeopardy",
    withSession(ServesInJeopardy),
    'A client continues to serve from its cache after its lease has expired, while others may write ("the client empties and disables its cache", §2.8).',
  ),
  mutant(
    "lease-from-the-answer",
    withSession(CountsFromTheAnswer),
    "A client counts its lease from the arrival of the answer to its keep-alive, regardless of how long that took (§2.8; Redlock's validity time).",
    "L04",
  ),
  {
    ...mutant(
      "caches-what-is-invalid",
      withSession(CachesWhatIsInvalid),
      "A client forgets an invalidation after executing it, so older content that arrives later is cached (on links that reorder messages).",
    ),
    needs: {
      scenario: "mutants/chubby-invalidation-overtakes.yaml",
      why: "the content must arrive after the invalidation, its acknowledgement and the write, and must be read again soon: this needs many reads of one file and little else",
    },
  },
];
