import { expect, it } from "vitest";
import type { ListedImage } from "../../images/archive.ts";
import { controller, job, object, podSpec, read, store } from "./manifests/testing/samples.ts";
import { PodImages } from "./pod-images.ts";
import { ownClaim, updates } from "./testing/updates.ts";
import { changesOf } from "./upgrade.ts";
import { compareManifests, whyRefused } from "./versions.ts";

const compareWith = (text: string): string[] | string => compareManifests(read(store), read(text));

it("accepts another image and a further port", () => {
  const ports = store.replace("targetPort: sql }", "targetPort: sql }, { name: metrics, port: 9187 }");
  expect(compareWith(ports.replace("db:1", "db:2"))).toEqual([]);
});

it.each([
  ["replicas: 2", "replicas: 3", "only one version has the pod db-2"],
  ["containerPort: 6000", "containerPort: 6001", "changes or removes the Service db"],
  ["  selector: { app: db }", "  clusterIP: None\n  selector: { app: db }", "changes or removes the Service db"],
])("refuses a change from %s to %s", (before, after, message) => {
  expect(compareWith(store.replace(before, after))).toContain(message);
});

it("lists the new version of a Job as not tested", () => {
  const manifests = read(`${store}---\n${JSON.stringify(job("migrate"))}`);
  expect(compareManifests(manifests, manifests)).toEqual([expect.stringContaining("the new version of migrate")]);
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
