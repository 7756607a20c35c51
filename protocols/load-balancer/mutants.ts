/** Mutants of the load balancer. Each changes one decision. */

import type { Mutant, NodeId, Request } from "../../harness/protocol.ts";
import type { Work } from "../../harness/workloads/requests.ts";
import { Balancer, type Health } from "./balancer.ts";
import { type Asked, type Assignment, requestOf } from "./messages.ts";
import { node } from "./nodes.ts";
import { bounded, type Policy, type PolicyName, type View, weightOf } from "./policies.ts";
import { hash, Ring } from "./ring.ts";

/** The article's `distribute`: picks the smallest count and increases it. It never decreases a count and has no health checks. */
class ArticleBalancer extends Balancer {
  protected override isInService(): boolean {
    return true;
  }
  protected override countDown(): void {}
}

/** The article's `ConsistentHash`: a ring with 160 positions for each node, built once, without health checks. */
class ArticleRing extends Balancer {
  protected override isInService(): boolean {
    return true;
  }
  protected override rule(): Policy {
    const ring = new Ring(this.ctx.nodes("worker"), 160);
    return { choose: (_candidates, key) => ({ worker: ring.from(key)[0]! }) };
  }
}

/** The article's `distribute` and `monitor`: the worker first assigned to a caller is recorded and never changed. */
class ArticleTable extends Balancer {
  protected override isInService(): boolean {
    return true;
  }
  protected override rule(): Policy {
    const servers = new Map<string, NodeId>();
    const workers = this.ctx.nodes("worker");
    return {
      choose(_candidates, key) {
        const worker = servers.get(key) ?? workers[servers.size % workers.length]!;
        servers.set(key, worker);
        return { worker };
      },
    };
  }
}

class CountsDownTwice extends Balancer {
  protected override onUnexpectedAnswer(worker: NodeId): void {
    this.countDown(worker);
  }
}

class KeepsTheLoadOfTheDead extends Balancer {
  protected override reassign(worker: NodeId): void {
    for (const open of this.open.values()) if (open.worker === worker) this.open.delete(open.assignment);
  }
}

class NeverTimesOut extends Balancer {
  protected override isOverdue(): boolean {
    return false;
  }
}

class SendsToTheDead extends Balancer {
  protected override isInService(): boolean {
    return true;
  }
}

class SendsToTheDraining extends Balancer {
  protected override isInService(worker: NodeId): boolean {
    return this.isAlive(worker);
  }
}

class BelievesLateAnswers extends Balancer {
  protected override isStale(): boolean {
    return false;
  }
}

class BelievesItsFormerSelf extends Balancer {
  protected override isStale(health: Health, { atMs }: Asked): boolean {
    return super.isStale(health, { atMs, boot: this.boot });
  }
}

class TrustsTheConnection extends Balancer {
  protected override isSilent(): boolean {
    return false;
  }
}

class GivesBackTwice extends Balancer {
  protected override reassign(worker: NodeId): void {
    for (const open of this.open.values()) if (open.worker === worker) this.countDown(worker);
  }
}

class TakesTurns extends Balancer {
  protected override rule(): Policy {
    return placesInTurn();
  }
}

class TurnsByPlace extends Balancer {
  protected override rule(): Policy {
    return placesInTurn();
  }
}

function placesInTurn(): Policy {
  let turn = -1;
  return {
    choose(candidates) {
      turn += 1;
      return { worker: candidates[turn % candidates.length]! };
    },
  };
}

class OneOfTwo extends Balancer {
  protected override rule(_name: PolicyName, { random }: View): Policy {
    return {
      choose(candidates) {
        const among = random.shuffle(candidates).slice(0, 2);
        return { worker: among[0]!, among };
      },
    };
  }
}

class HashModulo extends Balancer {
  protected override rule(_name: PolicyName, view: View): Policy {
    return bounded(view, (key, candidates) => {
      const first = hash(key) % candidates.length;
      return [...candidates.slice(first), ...candidates.slice(0, first)];
    });
  }
}

class UnboundedRing extends Balancer {
  protected override rule(name: PolicyName, view: View): Policy {
    return super.rule(name, { ...view, load: () => 0 });
  }
}

class WeightsByChance extends Balancer {
  protected override rule(_name: PolicyName, { random, workers }: View): Policy {
    return {
      choose(candidates) {
        const tickets = candidates.flatMap((worker) => Array<NodeId>(weightOf(worker, workers)).fill(worker));
        return { worker: random.pick(tickets) };
      },
    };
  }
}

class AnswersTwice extends Balancer {
  private readonly requests = new Map<string, Request<Work>>();

  override onRequest(request: Request<Work>): void {
    this.requests.set(request.id, request);
    super.onRequest(request);
  }
  protected override onUnexpectedAnswer(worker: NodeId, assignment: Assignment): void {
    const request = this.requests.get(requestOf(assignment));
    if (request !== undefined) this.answer(request, worker);
  }
}

/** `policy`: the policy to which the mutant belongs, if any. */
function mutant(name: string, Wrong: typeof Balancer, breaks: string, policy?: PolicyName): Mutant {
  return { name, breaks, create: (ctx, options) => node(ctx, policy === undefined ? options : { ...options, policy }, Wrong) };
}

export const mutants: readonly Mutant[] = [
  {
    ...mutant(
      "never-counts-down",
      ArticleBalancer,
      "Counts the requests that it sends but not the answers, and has no health checks. So it chooses the worker that got the fewest requests in total, not the one with the fewest open ones (folklore: simplified balancers in introductory articles).",
    ),
  },
  {
    ...mutant(
      "ring-ignores-deaths",
      ArticleRing,
      "A hash ring that is built once, without health checks, so the keys of a dead node still go there (folklore: simplified hash rings in introductory articles).",
      "hash",
    ),
  },
  {
    ...mutant(
      "stays-with-the-dead",
      ArticleTable,
      "The worker assigned to a caller is recorded and never changed, so a caller stays with a dead server for ever (folklore: simplified balancers in introductory articles).",
    ),
  },
  mutant(
    "counts-down-twice",
    CountsDownTwice,
    "Decreases the count for every answer, even a duplicated or late one, so a worker's count becomes negative and it gets all requests.",
  ),
  mutant(
    "keeps-the-load-of-the-dead",
    KeepsTheLoadOfTheDead,
    "Forgets the requests of a dead worker without decreasing its count, so after its return the worker seems to be the busiest and gets nothing.",
  ),
  mutant(
    "never-times-out",
    NeverTimesOut,
    "Waits for ever for a lost answer and keeps counting it, so every lost message leaks load.",
  ),
  mutant(
    "sends-to-the-dead",
    SendsToTheDead,
    "Chooses among all workers instead of those that are alive. A dead worker has no open requests, so it is chosen repeatedly.",
  ),
  mutant(
    "takes-turns",
    TakesTurns,
    "Uses the next position in the list of live workers instead of the least busy worker. When one leaves the list, the next one is skipped.",
  ),
  mutant(
    "sends-to-the-draining",
    SendsToTheDraining,
    "Chooses among all live workers, including those that are draining, so a rolling restart interrupts requests (connection draining in load balancers).",
  ),
  mutant(
    "believes-late-answers",
    BelievesLateAnswers,
    "Accepts any answer to a health check as a sign of life, however late, so a dead worker returns to service.",
  ),
  mutant(
    "believes-its-former-self",
    BelievesItsFormerSelf,
    "Computes the age of an answer from its own clock only, which restarted with the balancer. An answer to an earlier incarnation seems to be from the future and keeps a dead worker in service (found by the harness in the first version of this protocol).",
  ),
  mutant(
    "turns-by-place",
    TurnsByPlace,
    "Round-robin over positions in the list of live workers instead of names, so when one leaves the list, another is skipped.",
    "round-robin",
  ),
  mutant(
    "one-of-two",
    OneOfTwo,
    "Draws two workers and takes the first without comparing them, which gives the long queues of a random choice (Mitzenmacher 2001).",
    "two-choices",
  ),
  mutant(
    "hash-modulo",
    HashModulo,
    "Hashes modulo the number of workers in service, so when one of n leaves, nearly all keys move (consistent hashing avoids this: Karger et al. 1997).",
    "hash",
  ),
  mutant(
    "unbounded-ring",
    UnboundedRing,
    "A ring that ignores loads, so the owner of a hot key, or the neighbour of a dead worker, gets everything (Mirrokni, Thorup, Zadimoghaddam 2018).",
    "hash",
  ),
  mutant(
    "weights-by-chance",
    WeightsByChance,
    "Draws workers at random by weight instead of taking turns: correct in the long run, but with bursts (nginx's smooth weighted round-robin avoids them).",
    "weighted",
  ),
  mutant(
    "answers-twice",
    AnswersTwice,
    "Retries a request at a second worker, and also answers it for the first one if that was only late.",
  ),
];

const datagramsOnly = new Set([
  "believes-late-answers",
  "believes-its-former-self",
  "ring-ignores-deaths",
  "stays-with-the-dead",
]);

/** Mutants on streams: those that do not depend on reordering, and those that only connections make possible. */
export const mutantsOnStreams: readonly Mutant[] = [
  ...mutants.filter(({ name }) => !datagramsOnly.has(name)),
  mutant(
    "trusts-the-connection",
    TrustsTheConnection,
    "Considers a worker alive as long as its connection is open. A half-open connection, whose other end failed silently, stays open for ever (TCP without keep-alives).",
  ),
  mutant(
    "gives-back-twice",
    GivesBackTwice,
    "Decreases the count for the requests of a broken connection but still waits for them, so the timeout decreases it again.",
  ),
];
