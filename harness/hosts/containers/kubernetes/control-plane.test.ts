import { describe, expect, it } from "vitest";
import type { Recording } from "../../../check/checkers/recording.ts";
import { withObservations } from "../../machine/observed.ts";
import { job } from "./manifests/testing/samples.ts";
import { FakeCluster, statefulSet } from "./testing/fake-cluster.ts";

const clusterOf = (spec: object = {}): FakeCluster => new FakeCluster([statefulSet("db", spec)]);
const obstacleOf = ({ plane }: FakeCluster, node: string): string | undefined => plane.obstacleOf(plane.slotOf(node));

describe("OrderedReady", () => {
  it("creates a pod when all lower ones are ready, unlike Parallel", () => {
    const cluster = clusterOf();
    expect(cluster.reconcile().pods).toEqual(["db-0"]);
    expect(cluster.setReady("db-0").reconcile().pods).toEqual(["db-0", "db-1"]);
    cluster.setReady("db-1").setReady("db-0", false);
    expect(obstacleOf(cluster, "db-2")).toBe("with OrderedReady, its StatefulSet waits until db-0 is ready");
    expect(clusterOf({ podManagementPolicy: "Parallel" }).reconcile().pods).toHaveLength(3);
  });

  it("counts minReadySeconds from the latest time that a pod became ready", () => {
    const cluster = clusterOf({ minReadySeconds: 10 }).reconcile();
    cluster.setReady("db-0").wait(8).setReady("db-0", false).setReady("db-0");
    expect(cluster.wait(9.9).reconcile().pods).toEqual(["db-0"]);
    expect(cluster.wait(0.1).reconcile().pods).toEqual(["db-0", "db-1"]);
  });

  it("replaces no pod while a lower one terminates, but ignores higher ones", () => {
    const cluster = clusterOf().startAll().terminate("db-0").setReady("db-2", false).remove("db-1");
    expect(cluster.reconcile().pods).toEqual(["db-0", "db-2"]);
    expect(cluster.remove("db-0").reconcile().setReady("db-0").reconcile().pods).toHaveLength(3);
  });

  it("lets the kubelet start a pod again after a power cut, unless it was terminating", () => {
    const cluster = clusterOf().startAll().setReady("db-0", false).cutPower("db-1").terminate("db-2").cutPower("db-2");
    expect([obstacleOf(cluster, "db-1"), obstacleOf(cluster, "db-2")]).toEqual([undefined, expect.stringContaining("db-0")]);
  });

  it("takes a pod without power for ready until its node has been silent for 50 s", () => {
    const cluster = clusterOf().startAll().cutPower("db-0").remove("db-1");
    expect(obstacleOf(cluster.wait(49), "db-1")).toBeUndefined();
    expect(obstacleOf(cluster.wait(1), "db-1")).toContain("db-0");
  });

  it.each([true, false])("does not wait for a pod that stays away, which is a failure unless it returns (%s)", (returns) => {
    const cluster = clusterOf().startAll().remove("db-0").remove("db-1");
    cluster.away.add("db-0");
    const { observations = [] } = withObservations(() => {
      expect(obstacleOf(cluster, "db-1")).toBeUndefined();
      if (returns) cluster.startAll();
      cluster.plane.onEnd();
      return {} as Recording;
    });
    expect(observations).toMatchObject(
      returns ? [] : [{ code: "blocked-pod", place: "db", example: "db-1 would wait for db-0" }],
    );
  });
});

describe("the start", () => {
  it("waits for the Job of a pre-install hook, which is pending until it has completed", () => {
    const cluster = new FakeCluster([statefulSet("db", { replicas: 1 }), job("migrate", { "helm.sh/hook": "pre-install" })]);
    const [migrate] = cluster.reconcile().pods;
    expect(obstacleOf(cluster, "db-0")).toBe("Helm waits for the Job migrate");
    const pending = (): string[] => cluster.plane.pending().map(([node]) => node);
    cluster.setReady(migrate!).wait(5);
    expect(pending()).toEqual([migrate, "db-0"]);
    cluster.plane.slotOf(migrate!).hasCompleted = true;
    expect(cluster.remove(migrate!).reconcile().pods).toEqual(["db-0"]);
    expect(pending()).toEqual(["db-0"]);
  });

  it("is over for a pod once clients can find it, whatever happens later", () => {
    const cluster = clusterOf({ replicas: 1 }).reconcile().setReady("db-0");
    expect(cluster.plane.pending()).toHaveLength(1);
    expect(cluster.wait(1).plane.pending()).toEqual([]);
    expect(cluster.setReady("db-0", false).wait(1).plane.pending()).toEqual([]);
  });

  it("takes a pod for a standby if it runs unready beside a ready one, unless it has failed", () => {
    const cluster = clusterOf({ podManagementPolicy: "Parallel" }).reconcile();
    const pending = (): string[] => cluster.plane.pending().map(([node]) => node);
    for (const node of ["db-0", "db-1", "db-2"]) cluster.plane.slotOf(node).isRunning = () => true;
    cluster.plane.slotOf("db-2").failures = 1;
    expect([pending().length, cluster.wait(200) && pending().length]).toEqual([3, 3]);
    expect(cluster.setReady("db-0").wait(1) && pending()).toEqual(["db-1", "db-2"]);
    expect(cluster.wait(119) && pending()).toEqual(["db-1", "db-2"]);
    const { observations } = withObservations(() => {
      expect(cluster.wait(1) && pending()).toEqual(["db-2"]);
      return {} as Recording;
    });
    expect(observations).toMatchObject([{ text: expect.stringContaining("db-1 stays unready even without faults") }]);
    expect(observations![0]!.text).toContain("a rolling update would stop");
  });

  it.each([
    ["OrderedReady", 300_000 + 3 * 75_000],
    ["Parallel", 300_000 + 75_000],
  ])("allows for the delays of probes with %s", (podManagementPolicy, ms) => {
    const readinessProbe = { tcpSocket: { port: 1 }, initialDelaySeconds: 60 };
    const objects = [statefulSet("db", { podManagementPolicy, minReadySeconds: 5 }, { readinessProbe })];
    expect(new FakeCluster(objects).plane.longestStartMs).toBe(ms);
  });
});
