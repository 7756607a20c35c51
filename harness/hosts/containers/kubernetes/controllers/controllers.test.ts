/** `real-cluster.slow.test.ts` compares the order of each strategy with the real controllers. */

import { expect, it } from "vitest";
import { controller, object, podSpec } from "../manifests/testing/samples.ts";
import { FakeCluster, service, statefulSet } from "../testing/fake-cluster.ts";

it("waits for readiness and minReadySeconds, but not for another workload", () => {
  const cluster = new FakeCluster([statefulSet("db", { minReadySeconds: 5 }), statefulSet("idle")]).startAll().wait(5);
  cluster.rollOut();
  expect(cluster.terminating).toEqual(["db-2", "idle-2"]);
  expect(cluster.remove("db-2").reconcile().wait(60).setReady("db-2").wait(4).terminating).toEqual(["idle-2"]);
  expect(cluster.wait(2).terminating).toEqual(["db-1", "idle-2"]);
});

it("does not count a pod that has ended while its endpoint still serves", () => {
  const cluster = new FakeCluster([statefulSet("db", { podManagementPolicy: "Parallel" })]).startAll();
  cluster.rollOut();
  expect(cluster.remove("db-2").terminating).toEqual([]);
});

it("serves from the old pod of a Deployment until the new one is ready", () => {
  const cluster = new FakeCluster([controller("Deployment", "db"), service("db")]).startAll();
  const served = (): string[] =>
    cluster.plane.addressing.endpoints.readyOf(cluster.serviceNamed("db")).map(({ address }) => address);
  expect(cluster.rollOut()).toEqual(["db-0"]);
  expect(cluster.wait(60).terminating).toEqual([]);
  expect(served()).toEqual(["10.244.0.2"]);
  expect(cluster.setReady("db-0").wait(1).terminating).toEqual(["db-0"]);
  cluster.remove("db-0").wait(1);
  expect(served()).toEqual(["10.244.0.3"]);
  expect(cluster.plane.controllers.progressUs).toBeUndefined();
});

it("never runs two pods on one claim", () => {
  const volumes = [{ name: "data", persistentVolumeClaim: { claimName: "data" } }];
  const template = podSpec({ volumeMounts: [{ name: "data", mountPath: "/data" }] }, { volumes });
  const claim = object("PersistentVolumeClaim", "data", { spec: {} });
  const cluster = new FakeCluster([controller("Deployment", "db", {}, template), claim]).startAll();
  expect(cluster.rollOut()).toEqual([]);
  expect(cluster.terminating).toEqual(["db-0"]);
});

it.each([
  [{ type: "OnDelete" }, ["db-0"]],
  [{ rollingUpdate: { partition: 3 } }, []],
])("with %j, gives the new template to these deleted pods: %j", (updateStrategy, expected) => {
  const cluster = new FakeCluster([statefulSet("db", { updateStrategy })]).startAll();
  const replaced = cluster.rollOut();
  expect(cluster.terminating).toEqual([]);
  cluster.remove("db-0");
  expect(replaced).toEqual(expected);
});
