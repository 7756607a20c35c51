import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { afterEach, describe, expect, it, onTestFinished, vi } from "vitest";
import type { BuiltInClient, Target } from "./client.ts";
import { PermanentError } from "./errors.ts";
import { explainError, explainingStart } from "./first-start.ts";
import { clientOf } from "./index.ts";
import { from } from "./primaries.ts";
import { targetWith } from "./testing/status.ts";
import { type Tls, withTls } from "./tls.ts";

const tls: Tls = { mode: "require", verification: "none", ca: undefined, names: [], pairs: [null] };
const failure = (fields: object): Error => new Error("on db", { cause: Object.assign(new Error("refused"), fields) });

afterEach(() => void vi.restoreAllMocks());

describe("an error of the start", () => {
  it.each([
    ["postgres", { code: "28P01" }, "a user and a password"],
    ["postgres", { code: "28000", message: 'no pg_hba.conf entry for host "c1", no encryption' }, "sslmode=require"],
    ["postgres", { code: "42501" }, "CREATE on its schema"],
    ["mysql", { code: "ER_TABLEACCESS_DENIED_ERROR" }, "INSERT and UPDATE"],
    ["mysql", { code: "ER_SECURE_TRANSPORT_REQUIRED" }, "ssl-mode=REQUIRED"],
    ["mongodb", { message: "Server at db reports maximum wire version 8, but this driver requires at least 9" }, "mongodb@6.3"],
    ["redis", { message: "WRONGPASS invalid username-password pair" }, "a password"],
    ["redis", { code: "UNABLE_TO_VERIFY_LEAF_SIGNATURE" }, "cacert=PATH"],
    ["kafka", { errors: [{ type: "TOPIC_AUTHORIZATION_FAILED" }] }, "Read and Write"],
    ["nats", { name: "AuthorizationError" }, "or a token"],
    ["etcd", { message: "etcdserver: permission denied" }, "readwrite"],
    ["s3", { name: "AccessDenied" }, "list the bucket"],
  ])("of %s with %o names what is missing", (scheme, fields, need) => {
    const explained = explainError(clientOf(scheme)!, targetWith({ tls }), failure(fields));
    expect(explained).toMatchObject({ isPermanent: true, message: expect.stringContaining(need) });
  });

  it.each([
    ["postgres", { code: "57P03" }],
    ["redis", { message: "LOADING Redis is loading the dataset in memory" }],
    ["mongodb", { message: "connect ECONNREFUSED 10.0.0.1:27017" }],
  ])("of %s with %o may pass", (scheme, fields) => {
    expect(explainError(clientOf(scheme)!, targetWith({ tls }), failure(fields))).not.toHaveProperty("isPermanent");
  });

  it("stays permanent under another", async () => {
    const error = await Promise.reject(new PermanentError("no"))
      .catch(from("db"))
      .catch((thrown: unknown) => thrown);
    expect(explainError(clientOf("redis")!, targetWith(), error)).toHaveProperty("isPermanent", true);
  });
});

describe("a start that keeps failing", () => {
  const host = "127.0.0.1";
  const asked = { servers: [host], client: "c1", nodes: () => [host], signal: new AbortController().signal };
  const redis = clientOf("redis") as BuiltInClient;

  async function listen(response: string): Promise<{ port: number; close(): void }> {
    const server = createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end(response, "latin1")));
    await once(server.listen(0, host), "listening");
    onTestFinished(() => void server.close());
    return { port: (server.address() as AddressInfo).port, close: () => server.close() };
  }

  /** Returns a function that calls `ready` ten seconds later, and returns its error. */
  function failing(more: Partial<Target>): () => Promise<unknown> {
    let nowMs = 0;
    vi.spyOn(performance, "now").mockImplementation(() => nowMs);
    const ready = explainingStart(redis, targetWith(more), () => Promise.reject(new Error("Connection is closed.")));
    return () => {
      nowMs += 10_000;
      return ready(asked).catch((error: unknown) => error);
    };
  }

  const permanent = (text: string) => ({ isPermanent: true, message: expect.stringContaining(text) });

  it.each([
    ["\x15\x03\x03\0\x02\x02\x28", undefined, "speaks only TLS"],
    ["-ERR unknown command\r\n", tls, "does not speak TLS"],
  ])("finds TLS on only one side, from the response %j", async (response, tls, message) => {
    const { port } = await listen(response);
    await expect.poll(failing({ tls, portOf: () => port }), { timeout: 20_000 }).toMatchObject(permanent(message));
  });

  it("names the port behind a published one", async () => {
    const [inner, closed] = [await listen(""), await listen("")];
    closed.close();
    const call = failing({ portOf: () => closed.port, innerPorts: { [host]: inner.port } });
    await expect.poll(call, { timeout: 20_000 }).toMatchObject(permanent(`write ${host}:${inner.port}`));
  });

  it("backs off after a permanent error, and leaves those after the first success as they are", async () => {
    const error = failure({ message: "NOAUTH Authentication required" });
    const inner = vi.fn().mockRejectedValueOnce(error).mockResolvedValueOnce(true).mockRejectedValue(error);
    const ready = explainingStart(redis, targetWith(), inner);
    await expect(ready(asked)).rejects.toHaveProperty("isPermanent", true);
    // The next call repeats the error without a request.
    const now = vi.spyOn(performance, "now").mockReturnValue(0);
    await expect(ready(asked)).rejects.toHaveProperty("isPermanent", true);
    now.mockReturnValue(Number.MAX_SAFE_INTEGER);
    await ready(asked);
    await expect(ready(asked)).rejects.toBe(error);
  });

  it.each([18_000, 24_500, 28_000])("succeeds within 30 s if a permanent error ends after %i ms", async (curedAtMs) => {
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const error = failure({ message: "NOAUTH Authentication required" });
    const ready = explainingStart(redis, targetWith(), async () => performance.now() >= curedAtMs || Promise.reject(error));
    let isReady: unknown;
    while (!isReady) [isReady] = await Promise.all([ready(asked).catch(() => false), vi.advanceTimersByTimeAsync(250)]);
    expect(performance.now()).toBeLessThan(30_000);
  });
});

describe("the attempts at TLS", () => {
  const pairs = [null, { cert: "a", key: "" }, { cert: "b", key: "" }];

  /** Connects twice. `errors`: by the certificate, "none" or "plain". */
  async function attempts(more: Partial<Tls>, errors: Readonly<Record<string, string>>): Promise<string[]> {
    const target = targetWith({ tls: { ...tls, ...more } });
    const tried: string[] = [];
    for (let i = 0; i < 2; i++)
      await withTls(target, { host: "db", port: 1 }, new AbortController().signal, async (options) => {
        tried.push(options === undefined ? "plain" : String(options.cert ?? "none"));
        if (tried.at(-1)! in errors) throw new Error(errors[tried.at(-1)!]);
      });
    return tried;
  }

  it("present a certificate only on demand, and keep the one that is accepted", async () => {
    expect(await attempts({ pairs }, {})).toEqual(["none", "none"]);
    expect(await attempts({ pairs }, { none: "certificate required", a: "unknown ca" })).toEqual(["none", "a", "b", "b"]);
  });

  it("include plain text only if the mode allows it", async () => {
    expect(await attempts({ mode: "prefer" }, { none: "no SSL" })).toEqual(["none", "plain", "plain"]);
    expect(await attempts({ mode: "allow" }, { plain: "no encryption" })).toEqual(["plain", "none", "none"]);
    await expect(attempts({}, { none: "no SSL" })).rejects.toThrow("no SSL");
  });

  it("end with the error that is not about TLS", async () => {
    await expect(attempts({ pairs }, { none: "closed", a: "WRONGPASS", b: "tls alert" })).rejects.toThrow("WRONGPASS");
  });
});
