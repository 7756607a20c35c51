/** What recovery demands of pods. Its usual limit is two minutes. */

import { expect, it } from "vitest";
import { starts } from "../../machine/restart-invariant.ts";
import { describeServers } from "./description.ts";
import { Recovery } from "./recovery.ts";
import { FakeCluster, FakeServer, second } from "./testing/fakes.ts";

const watch = { forUs: 10 * second, maxEvents: Number.POSITIVE_INFINITY };

class FakePod extends FakeServer {
  readonly containers = { isReady: true, problem: undefined as string | undefined, isPending: false, restartsAtUs: 0 };

  /** Undefined makes it ready. */
  setProblem(problem: string | undefined): void {
    Object.assign(this.containers, { isReady: problem === undefined, problem, isPending: problem === "pending" });
  }
}

const three = (): FakePod[] => ["n1", "n2", "n3"].map((id) => new FakePod(id));

function recover(change: (pods: FakePod[], cluster: FakeCluster) => void, withoutFaults = three()) {
  const [pods, cluster] = [three(), new FakeCluster()];
  change(pods, cluster);
  const healthy = describeServers({ servers: [] }, new FakeCluster(), withoutFaults, watch);
  const recovery = new Recovery({ healthy, invariants: [starts], scenario: { settleUs: 20 * second } }, cluster, () => pods);
  recovery.awaitListeners();
  const beforeRequestsUs = cluster.nowUs;
  recovery.awaitServers(watch);
  return { ...recovery.result, beforeRequestsUs, sentence: cluster.stop?.sentence };
}

it("waits for readiness before the final requests", () => {
  const result = recover(([, pod], cluster) => {
    pod!.setProblem("unready");
    cluster.at(40, () => pod!.setProblem(undefined));
  });
  expect(result).toMatchObject({ sentence: undefined, beforeRequestsUs: 40 * second });
});

it("blames a pod that listens but stays unready, with doubts if a peer stays away", () => {
  const { sentence, blamed } = recover(([, pod]) => pod!.setProblem("unready: its probe failed"));
  expect(sentence).toMatch(/^n2 .*: 2m after .* does not become ready.*; its pod is unready: its probe failed$/);
  expect(blamed).toMatchObject({ isDoubtful: false });
  const withoutPeer = recover(([, pod], { gone }) => {
    pod!.setProblem("unready");
    gone.add("n3");
  });
  expect(withoutPeer.blamed).toMatchObject({ id: "n2", isDoubtful: true });
});

it("demands only as many ready pods as there are without faults", () => {
  const withStandby = (): FakePod[] => {
    const pods = three();
    pods[2]!.setProblem("unready");
    return pods;
  };
  const unready = (count: number) => (pods: FakePod[]) => {
    for (const pod of pods.slice(0, count)) pod.setProblem("unready");
  };
  expect(recover(unready(1), withStandby()).sentence).toBeUndefined();
  expect(recover(unready(2), withStandby()).sentence).toContain("does not become ready");
});

it.each([
  [279, undefined],
  [281, "n1"],
])("begins the limit after a back-off of 160 s (ready at %i s)", (seconds, id) => {
  const { blamed } = recover(([pod], cluster) => {
    pod!.setProblem("unready");
    pod!.containers.restartsAtUs = 160 * second;
    cluster.at(seconds, () => pod!.setProblem(undefined));
  });
  expect(blamed?.id).toBe(id);
});

it.each([
  [219, undefined],
  [221, "n1"],
])("grants one more start, and no further one, to a container in a back-off at the limit (ready at %i s)", (seconds, id) => {
  const { blamed } = recover(([pod], cluster) => {
    pod!.setProblem("unready");
    for (const at of [119, 201]) cluster.at(at, () => Object.assign(pod!.containers, { restartsAtUs: (at + 81) * second }));
    cluster.at(seconds, () => pod!.setProblem(undefined));
  });
  expect(blamed?.id).toBe(id);
});

it("blames the unready pod, and not one that is pending behind it", () => {
  const { blamed } = recover(([pending, , unready]) => {
    pending!.setProblem("pending");
    pending!.listen();
    unready!.setProblem("unready");
  });
  expect(blamed?.id).toBe("n3");
});

it.each([
  [349, undefined],
  [351, "n1"],
])("waits for a probe that takes 330 s to have a hung container restarted (ready at %i s)", (seconds, id) => {
  const [pods, cluster] = [three(), new FakeCluster()];
  const healthy = describeServers({ servers: [] }, new FakeCluster(), three(), watch);
  const traits = { names: [], longestStopUs: 0, hasVolume: true, isReplacedAtStop: true, longestHangUs: 330 * second };
  const setup = { healthy, invariants: [starts], scenario: { settleUs: 20 * second }, containers: new Map([["n1", traits]]) };
  const recovery = new Recovery(setup, cluster, () => pods);
  pods[0]!.setProblem("unready");
  cluster.at(seconds, () => pods[0]!.setProblem(undefined));
  recovery.awaitListeners();
  expect(recovery.result.blamed?.id).toBe(id);
});
