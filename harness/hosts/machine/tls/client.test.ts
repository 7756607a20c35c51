import { expect, it } from "vitest";
import { TlsClient, type TlsClientOptions } from "./client.ts";
import { TlsEngine } from "./engine.ts";

function begin(seed: number, options?: TlsClientOptions) {
  let count = 0;
  const client = new TlsClient(new TlsEngine(() => Math.imul(seed + count++, 2_654_435_761) >>> 0));
  return { client, ...client.start(options) };
}

it("begins with the same bytes for the same seed, and with others for another", () => {
  expect(begin(1).outgoing).toEqual(begin(1).outgoing);
  expect(begin(1).outgoing).not.toEqual(begin(2).outgoing);
});

it("sends a name, but no address", () => {
  expect(begin(1, { servername: "db_1.example" }).outgoing.includes("db_1.example")).toBe(true);
  expect(begin(1, { servername: "10.0.0.1" }).outgoing.includes("10.0.0.1")).toBe(false);
});

it("reports an alert, and does nothing afterwards", () => {
  const { client } = begin(1);
  expect(client.receive(Buffer.of(21, 3, 3, 0, 2, 2, 48)).error?.code).toBe("ERR_SSL_TLSV1_ALERT_UNKNOWN_CA");
  expect(client.finish()).toHaveLength(0);
});
