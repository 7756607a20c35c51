/** Mutants of the service registry. Each changes one decision. */

import type { Ms, Mutant, NodeId } from "../../harness/protocol.ts";
import { mutantOf } from "../locking/index.ts";
import { Client } from "./client.ts";
import type { Health } from "./health.ts";
import { Instance } from "./instance.ts";
import type { Offer } from "./messages.ts";
import { correctParts } from "./nodes.ts";
import { Registry } from "./registry.ts";

class LeasesFromTheAnswer extends Registry {
  protected override leaseFrom(): Ms {
    return this.clock();
  }
}

class TakesAnswersToItsPastLife extends Registry {
  protected override isOwn(): boolean {
    return true;
  }
}

class ReadsTheWallClock extends Registry {
  protected override clock(): Ms {
    return this.ctx.now();
  }
}

class JudgesByOneCheck extends Registry {
  protected override nextHealth(_health: Health, passed: boolean): Health {
    return { passing: passed, against: 0 };
  }
}

class NeverForgives extends Registry {
  protected override nextHealth(health: Health, passed: boolean): Health {
    const next = super.nextHealth(health, passed);
    return next.passing === health.passing ? { ...next, against: Math.max(next.against, health.against) } : next;
  }
}

class GivesUpTheIll extends Registry {
  protected override isWorthChecking({ health }: { readonly health: Health }): boolean {
    return health.passing;
  }
}

class OffersTheDraining extends Registry {
  protected override isWithheld(): boolean {
    return false;
  }
}

class AnswersAtOnce extends Registry {
  protected override isReady(): boolean {
    return true;
  }
}

class RepeatsItsAnswer extends Registry {
  private last: { readonly version: number; readonly offers: readonly Offer[] } = { version: 0, offers: [] };
  protected override offersFor(version: number): readonly Offer[] {
    if (this.last.version !== version) this.last = { version, offers: super.offersFor(version) };
    return this.last.offers;
  }
}

class RegistersOnce extends Instance {
  protected override registerLater(): void {}
}

class KeepsItsList extends Client {
  protected override mayAsk(): boolean {
    return true;
  }
}

class CountsFromTheCatalogue extends Client {
  protected override leaseSince(): Ms {
    return this.ctx.elapsed();
  }
}

class CountsFromOne extends Client {
  protected override firstNumber(): number {
    return 0;
  }
}

class StaysWithItsRegistry extends Client {
  protected override nextRegistry(registries: readonly NodeId[], last: NodeId | undefined): NodeId {
    return last ?? super.nextRegistry(registries, last);
  }
}

class AsksOnlyTheWell extends Client {
  protected override readonly panicPercent = 0;
}

const mutant = mutantOf(correctParts);

export const mutants: readonly Mutant[] = [
  mutant(
    "lease-from-the-answer",
    { registry: LeasesFromTheAnswer },
    "A lease is counted from the arrival of the answer to a health check, however late it comes, so a dead instance is offered for too long.",
  ),
  mutant(
    "answers-to-its-past-life",
    { registry: TakesAnswersToItsPastLife },
    "A restarted registry accepts answers to health checks from before its crash, although their times come from its old stopwatch.",
  ),
  {
    ...mutant(
      "leases-on-the-wall-clock",
      { registry: ReadsTheWallClock },
      "The registry measures leases on the wall clock. A backward jump keeps dead instances in the catalogue, and a forward jump removes all instances.",
    ),
    needs: {
      scenario: "mutants/service-registry-clock-jump.yaml",
      why: "a wall clock must jump, which happens in only some runs of the general scenario",
    },
  },
  mutant(
    "one-check-decides",
    { registry: JudgesByOneCheck },
    "One late answer makes an instance unhealthy and the next one makes it healthy, so it flaps (HAProxy has rise and fall against this).",
  ),
  mutant(
    "failures-add-up",
    { registry: NeverForgives },
    "Counts all failed health checks instead of consecutive ones, so every instance eventually becomes unhealthy.",
  ),
  mutant(
    "gives-up-the-ill",
    { registry: GivesUpTheIll },
    "An instance that has failed its health checks is not checked any more, so it never returns.",
  ),
  mutant(
    "offers-the-draining",
    { registry: OffersTheDraining },
    "The registry offers instances that are about to stop and have asked for no new requests.",
  ),
  mutant(
    "answers-while-empty",
    { registry: AnswersAtOnce },
    "A registry answers as soon as it has started, before the instances have registered again, so its clients see the service vanish (Eureka waits for this reason).",
  ),
  mutant(
    "repeats-its-answer",
    { registry: RepeatsItsAnswer },
    "As long as nothing changes, a registry sends a cached catalogue, which overstates the time left on its leases.",
  ),
  mutant(
    "registers-once",
    { instance: RegistersOnce },
    "An instance registers when it starts and never again, so a registry that restarts or misses the message never offers it.",
  ),
  mutant(
    "keeps-its-list",
    { client: KeepsItsList },
    "A client that cannot reach a registry keeps using the instances that it knows, even dead ones, without a time limit.",
  ),
  mutant(
    "lease-from-the-catalogue",
    { client: CountsFromTheCatalogue },
    "A client counts leases from the arrival of the catalogue, however long the catalogue was in transit.",
  ),
  mutant(
    "numbers-start-again",
    { client: CountsFromOne },
    "A restarted client numbers its watches from 1 again, so it takes a late catalogue from before its crash for a new one.",
  ),
  mutant(
    "stays-with-its-registry",
    { client: StaysWithItsRegistry },
    "A client asks the same registry for ever, whether it answers or not.",
  ),
  mutant(
    "asks-only-the-well",
    { client: AsksOnlyTheWell },
    "A client sends no request when all health checks fail, although the instances are alive; Envoy calls the opposite a panic threshold, Eureka self-preservation.",
  ),
];
