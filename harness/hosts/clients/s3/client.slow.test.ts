/** The S3 client against a store in Node.js, inside the simulation. */

import { expect, it } from "vitest";
import { project } from "../../live/testing/project.ts";

const { write, run } = project();

write(
  "store.js",
  `import { createServer } from "node:http";
  const objects = new Map();
  createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url, "http://store");
    const key = pathname.replace("/seedquake/", "");
    if (request.method === "PUT") objects.set(key, key.endsWith("/38") ? "" : (await request.toArray()).join(""));
    if (key !== "") return response.end(request.method === "GET" ? objects.get(key) : "");
    const keys = [...objects.keys()].filter((one) => one.startsWith(searchParams.get("prefix")));
    response.end("<ListBucketResult>" + keys.map((one) => "<Contents><Key>" + one + "</Key></Contents>").join("") + "</ListBucketResult>");
  }).listen(9000);`,
);
write(
  "store.app.ts",
  'import { defineApp } from "seedquake/app";',
  'export default defineApp({ roles: { store: { entry: "./store.js" } }, connect: "s3://store" });',
);

it("a run whose 39th record is empty fails", async () => {
  const plan = Array.from({ length: 40 }, (_, i) => ({ id: `o${i}`, client: "c1", at: `${20 * i}ms`, f: "append", value: i }));
  const workload = { records: { operations: 40, within: "1s" } };
  write(
    "s.yaml",
    JSON.stringify({ format: 12, app: "./store.app.ts", clients: 1, workload, seed: 1, heal: "2s", faults: [], plan }),
  );
  const result = await run("s.yaml", "--shrink", "none");
  expect(result.status, result.said).toBe(1);
});
