import { expect, it } from "vitest";
import { job, read, store } from "./manifests/testing/samples.ts";
import { compareManifests } from "./versions.ts";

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
