/** Updates of objects, each with the field for which the API server refuses it. */

import { controller, object, pod, podSpec } from "../manifests/testing/samples.ts";

const set = (spec: object): object => controller("StatefulSet", "db", { serviceName: "db", ...spec });
const claim = (storage: string): object => ({ accessModes: ["ReadWriteOnce"], resources: { requests: { storage } } });
const withClaim = (storage: string, labels: object = {}): object =>
  set({ volumeClaimTemplates: [{ metadata: { name: "data", labels }, spec: claim(storage) }] });
export const ownClaim = (storage: string): object => object("PersistentVolumeClaim", "data", { spec: claim(storage) });
const map = (immutable: boolean, a: string): object => object("ConfigMap", "c", { immutable, data: { a } });
const task = (image: string): object =>
  controller("Job", "j", { selector: undefined }, podSpec({ image }, { restartPolicy: "Never" }));
const web = (labels: object): object =>
  controller("Deployment", "web", { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: podSpec() } });

export const updates: readonly (readonly [field: string | undefined, before: object, after: object])[] = [
  ["serviceName", set({}), set({ serviceName: "other" })],
  ["podManagementPolicy", set({}), set({ podManagementPolicy: "Parallel" })],
  ["volumeClaimTemplates", withClaim("1Gi"), withClaim("2Gi")],
  ["volumeClaimTemplates", withClaim("1Gi", { chart: "1" }), withClaim("1Gi", { chart: "2" })],
  ["selector", web({ a: "1" }), web({ a: "2" })],
  ["template", task("a:1"), task("a:2")],
  ["containers", pod(), pod({ args: ["a"] })],
  ["data", map(true, "1"), map(true, "2")],
  ["immutable", map(true, "1"), map(false, "2")],
  ["resources.requests.storage", ownClaim("1Gi"), ownClaim("500Mi")],
  ["type", object("Secret", "s"), object("Secret", "s", { type: "other" })],
  [undefined, set({}), set({ podManagementPolicy: "OrderedReady", minReadySeconds: 1 })],
  [undefined, web({ a: "1", b: "1" }), web({ b: "1", a: "1" })],
  [undefined, withClaim("1024Mi"), withClaim("1Gi")],
  [undefined, pod(), pod({ image: "app:2" })],
  [undefined, map(false, "1"), map(true, "2")],
];
