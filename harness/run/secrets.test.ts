import { brotliCompressSync, deflateRawSync, gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { loadScenario } from "../scenario/index.ts";
import { catalogue } from "../scenario/testing/catalogue.ts";
import { leaksIn } from "../text/testing/leaks.ts";
import { maskingOf, withoutSecrets, withSecrets } from "./secrets.ts";

const secret = "Bc3jklMn-Df4pqrSt-Gh5uvwXy";
const masking = maskingOf([{ API_KEY: secret }]);
const text = JSON.stringify({ key: secret, item: "redFox", padding: "a".repeat(50) });

it("keeps the inputs of a run, even if a password is part of a path", () => {
  const inputs = { processor: "any", programs: { initdb: "/opt/warehouse/bin/initdb" }, files: {} };
  const result = withoutSecrets({ inputs, sentence: "logs in with warehouse" }, maskingOf([{ PASSWORD: "warehouse" }]));
  expect(result).toEqual({ inputs, sentence: "logs in with $PASSWORD" });
});

it("refers to a given secret in the request that a fault names, and hides one that a run has learned", () => {
  const planWith = (name: string) => ({ operations: [], faults: [{ moment: { what: "send", name } }], healAtUs: 1 });
  const secrets = maskingOf([{ API_KEY: "fig-tree-leaf" }], { learned: [{ TOKEN: "plum-tree" }] });
  expect(withoutSecrets(planWith("GET /fig-tree-leaf/a/plum-tree"), secrets)).toEqual(planWith("GET /{{secret:API_KEY}}/a/**"));
});

it("restores a route that is secret as a whole", () => {
  const route = "POST /hooks/k3x9q7w2z8";
  const scenario = loadScenario("protocol: paxos\nworkload: { key-value: { within: 1s } }", "s.yaml", catalogue);
  const plan = { operations: [{ op: { f: route } }], faults: [{ moment: { what: "send", name: route } }], healAtUs: 1 };
  const saved = withoutSecrets(plan, maskingOf([{ webhooks: route }]));
  expect(JSON.stringify(saved)).not.toContain("k3x9");
  expect(maskingOf([{ webhooks: route }]).all.mask("got the key k3x9q7w2z8")).toBe("got the key $webhooks");
  const restored = withSecrets({ ...scenario, explicit: { plan: saved } }, { ...catalogue, secrets: [{ webhooks: route }] });
  expect(restored.explicit.plan).toEqual(plan);
});

it.each(["* /hooks/k3x9q7w2z8", "post /hooks/k3x9q7w2z8.json", "hooks/k3x9q7w2z8", "/hooks/shop-k3x9q7w2z8"])(
  "masks the key of the route %s",
  (webhooks) => {
    const { all, given } = maskingOf([{ webhooks }]);
    expect(all.mask("got the key k3x9q7w2z8")).toBe("got the key $webhooks");
    expect(given.refer("POST /k3x9q7w2z8")).toContain("{{secret:webhooks.route-");
  },
);

it("restores the same route after the routes are reordered, and refuses to put another in its place", () => {
  const [first, second, other] = ["k3x9q7w2z8", "b7n2x5q9", "m4p8r2t6w1"].map((key) => ({ webhooks: `POST /hooks/${key}` }));
  const scenario = loadScenario("protocol: paxos\nworkload: { key-value: { within: 1s } }", "s.yaml", catalogue);
  const planOf = (f, url) => ({ operations: [{ op: { f, url } }], faults: [], healAtUs: 1 });
  const restore = (plan, secrets) =>
    withSecrets(
      { ...scenario, explicit: { plan } },
      { ...catalogue, secrets: undefined, workloads: [{ name: "key-value", secrets: () => secrets }] },
    ).explicit.plan;
  const plan = planOf(second.webhooks, "/hooks/b7n2x5q9");
  const saved = withoutSecrets(plan, maskingOf([first, second]));
  expect(JSON.stringify(saved)).not.toContain("b7n2");
  expect(restore(saved, [second, first])).toEqual(plan);
  expect(() => restore(saved, [first, other])).toThrow(/refers to \{\{secret:webhooks\.route-/);
  expect(restore(planOf("{{secret:webhooks.2}}", "{{secret:webhooks.2.item1}}"), [first, second])).toEqual(plan);
});

it("keeps the words that say what a record is, but no secret in such a field", () => {
  const record = { kind: "send", outcome: "fail", message: { kind: "send", id: secret, n: 4711 }, output: "fail" };
  const masked = withoutSecrets(record, maskingOf([{ A_PASSWORD: "send", B_PASSWORD: "fail", PIN: "4711", API_KEY: secret }]));
  expect(masked).toEqual({ ...record, message: { kind: "send", id: "$API_KEY", n: 4711 }, output: "$B_PASSWORD" });
});

it.each([
  ["a Uint8Array", new TextEncoder().encode(text)],
  ["a list of bytes", [...Buffer.from(text)]],
  ["a Uint8Array that has been JSON", { ...new TextEncoder().encode(text) }],
  ["a key", { [secret]: 1 }],
  ["gzip in a Uint8Array", new Uint8Array(gzipSync(text))],
  ["Brotli in a list", [...brotliCompressSync(text)]],
  ["deflate in base64", deflateRawSync(text).toString("base64")],
  ["gzip in a string", `HTTP/1.1 200 OK\r\n\r\n${gzipSync(text).toString("latin1")}`],
])("hides a secret in %s", (_, data) => {
  const result = { trace: [{ kind: "fact", data: { data } }] };
  expect(leaksIn(JSON.stringify(result), secret)).not.toEqual([]);
  expect(leaksIn(JSON.stringify(withoutSecrets(result, masking)), secret)).toEqual([]);
});

it("keeps the length and the words of binary data, and all of it if the system has no secrets", () => {
  const result = {
    trace: [{ value: { bytes: "\x01\x02ab\x80redFox\x00" } }],
    history: [{ output: new Uint8Array([1, 2, 3, 4]) }],
  };
  expect(withoutSecrets(result, masking)).toEqual({ ...result, trace: [{ value: { bytes: "\x1a\x1a\x1a\x1a\x1aredFox\x1a" } }] });
  expect(withoutSecrets(result, maskingOf([], { outer: [{ GITHUB_TOKEN: secret }] }))).toEqual(result);
});

it("does not let a plain word in the environment change a result", () => {
  const result = { signature: "inventory went negative", output: Array.from({ length: 20 }, (_, i) => 40 + i) };
  expect(withoutSecrets(result, maskingOf([{ PIN: "12345678" }], { outer: [{ POSTGRES_PASSWORD: "inventory" }] }))).toEqual(
    result,
  );
});
