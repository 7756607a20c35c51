import { describe, expect, it } from "vitest";
import type { ListedImage } from "../../images/archive.ts";
import { controller, job, object, pod, podSpec, read, store } from "./manifests/testing/samples.ts";
import { PodImages } from "./pod-images.ts";
import { ownClaim, updates } from "./testing/updates.ts";
import { changesOf } from "./upgrade.ts";
import { scheduleOf, upgradeJobsOf } from "./upgrade-jobs.ts";
import { whyIncompatible, whyRefused } from "./versions.ts";

const compareWith = (text: string): string | undefined => whyIncompatible(read(store), read(text));

it("accepts another image and a further port", () => {
  const ports = store.replace("targetPort: sql }", "targetPort: sql }, { name: metrics, port: 9187 }");
  expect(compareWith(ports.replace("db:1", "db:2"))).toBeUndefined();
});

it.each([
  ["replicas: 2", "replicas: 3", "only one version has the pod db-2"],
  ["containerPort: 6000", "containerPort: 6001", "changes or removes the Service db"],
  ["  selector: { app: db }", "  clusterIP: None\n  selector: { app: db }", "changes or removes the Service db"],
])("refuses a change from %s to %s", (before, after, message) => {
  expect(compareWith(store.replace(before, after))).toContain(message);
});

describe("the Jobs of an upgrade", () => {
  const hook = (name: string, when: string, weight = "0") => job(name, { "helm.sh/hook": when, "helm.sh/hook-weight": weight });
  function jobsOf(before: object[], after: object[], ignore: string[] = []) {
    const [old, installed] = [before, after].map((objects) => read([pod(), ...objects], { ignore }));
    const images = new PodImages({ "app:1": { digest: "1" } as ListedImage });
    return upgradeJobsOf(old!, { manifests: installed!, images }, () =>
      read([pod(), ...after], { ignore, hasUpgradeHooks: true }),
    );
  }

  it("are its hooks in their order, and the Jobs that are new or have deleted themselves", () => {
    const same = [job("once"), job("expiring", {}, { ttlSecondsAfterFinished: 0 }), hook("seed", "post-install")];
    const hooks = [hook("a", "pre-install,pre-upgrade", "2"), hook("b", "pre-upgrade", "1"), hook("c", "post-upgrade")];
    const schedule = scheduleOf(jobsOf([...same, job("migrate-1")], [...same, job("migrate-2"), ...hooks]));
    expect(schedule.map(({ node, isPreHook, after }) => `${node}${isPreHook ? " first" : ""}: ${after}`)).toEqual([
      "expiring-upgrade: a-upgrade,b-upgrade",
      "migrate-2-upgrade: a-upgrade,b-upgrade",
      "a-upgrade first: b-upgrade",
      "b-upgrade first: ",
      "c-upgrade: a-upgrade,b-upgrade",
    ]);
  });

  const annotations = { "helm.sh/hook": "pre-upgrade" };
  const hookWith = (container: object, spec: object) =>
    controller("Job", "m", {}, podSpec(container, { restartPolicy: "Never", ...spec }), { annotations });
  it.each([
    [hookWith({ image: "tools:1" }, {}), [], "Job/m", ["has its image tools:1"]],
    [hookWith({}, { hostNetwork: true }), [], "the hooks and Jobs of the upgrade", ["hostNetwork` of Job/m is not supported"]],
    [hookWith({}, {}), ["Job/m"], "Job/m", []],
  ])("are named if they cannot run (%#)", (object, ignore, title, notes) => {
    const expected = { workloads: [], leftOut: [{ title }], notes: notes.map((note) => expect.stringContaining(note)) };
    expect(jobsOf([], [object], ignore)).toMatchObject(expected);
  });
});

it.each(updates)("refuses an update only for an immutable field: %s", (field, before, after) => {
  const refusal = whyRefused(read([before, job("other")]), read([after, job("other")]));
  expect(refusal).toEqual(field && expect.stringContaining(`m.yaml:1: the API server refuses to change ${field} of`));
});

it("lets a claim grow", () => {
  const version = (storage: string) => read([ownClaim(storage), job("other")]);
  expect(whyRefused(version("500Mi"), version("1Gi"))).toBeUndefined();
});

it("replaces only the pods whose template or image has changed, and says which settings they miss", () => {
  function version(level: string, argument: string, digest = "1") {
    const db = controller("StatefulSet", "db", {}, podSpec({ envFrom: [{ configMapRef: { name: "c" } }] }));
    const web = controller("Deployment", "web", {}, podSpec({ args: [argument] }));
    const manifests = read([db, web, object("ConfigMap", "c", { data: { level } })]);
    return { manifests, images: new PodImages({ "app:1": { digest } as ListedImage }), notes: [] };
  }
  const old = version("a", "a");
  expect(changesOf(old, version("a", "b"), false)).toMatchObject({ unchanged: ["db-0"], notes: [] });
  expect(changesOf(old, version("a", "a", "2"), false)).toMatchObject({ unchanged: [] });
  expect(changesOf(old, old, true)).toMatchObject({ unchanged: [] });
  const notes = ["not tested: a rollout", "not tested: the new settings of db,"].map((text) => expect.stringContaining(text));
  expect(changesOf(old, version("b", "a"), false)).toMatchObject({ unchanged: ["db-0", "web-0"], notes });
});
