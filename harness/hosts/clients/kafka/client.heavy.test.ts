import { createRequire } from "node:module";
import { describe, expect, it } from "vitest";
import { NotDone } from "../../common/define.ts";
import type { Service } from "../client.ts";
import { targetWith } from "../testing/status.ts";
import { errorOfProduce, kafka } from "./client.ts";

const { createErrorFromCode } = createRequire(import.meta.url)("kafkajs/src/protocol/error.js");

const suggest = (service: Partial<Service>) =>
  kafka.suggest({ name: "kafka1", image: "apache/kafka:3.8.0", command: [], env: {}, ports: [], ...service });

describe("errors", () => {
  it.each([
    ["NOT_ENOUGH_REPLICAS", 19],
    ["TOPIC_AUTHORIZATION_FAILED", 29],
  ])("%s means that the record was not appended", (_name, code) => {
    expect(errorOfProduce(createErrorFromCode(code))).toBeInstanceOf(NotDone);
  });

  it.each([
    ["UNKNOWN_TOPIC_OR_PARTITION", 3],
    ["NOT_LEADER_OR_FOLLOWER", 6],
    ["REQUEST_TIMED_OUT", 7],
    ["NOT_ENOUGH_REPLICAS_AFTER_APPEND", 20],
    ["KAFKA_STORAGE_ERROR", 56],
  ])("%s leaves the outcome unknown", (_name, code) => {
    const error = createErrorFromCode(code);
    expect(errorOfProduce(error)).toBe(error);
  });
});

it("reads a topic from its first offset", async () => {
  let marker: unknown;
  class Broker {
    connect = async () => {};
    isConnected = () => true;
    metadata = async () => ({
      brokers: [{ nodeId: 1, host: "kafka", port: 1 }],
      topicMetadata: [{ partitionMetadata: [{ partitionId: 0, leader: 1 }] }],
    });
    async produce({ topicData }: { topicData: [{ partitions: [{ messages: [{ key: string }] }] }] }) {
      marker = topicData[0].partitions[0].messages[0].key;
      return { topics: [{ partitions: [{ baseOffset: "41" }] }] };
    }
    listOffsets = async () => ({ responses: [{ partitions: [{ offset: "40" }] }] });
    async fetch({ topics }: { topics: [{ partitions: [{ fetchOffset: string }] }] }) {
      if (topics[0].partitions[0].fetchOffset !== "40") throw createErrorFromCode(1);
      const messages = [
        { offset: "40", key: "seedquake/values/7", value: "7" },
        { offset: "41", key: marker },
      ];
      return { responses: [{ partitions: [{ messages }] }] };
    }
  }
  class Pool {
    readonly pool = [];
  }
  const exported = [Broker, Pool, () => {}, { createLogger() {} }];
  const drivers = Object.fromEntries(kafka.modules.map((name, i) => [name, { default: exported[i] }]));
  const { connect, operate } = kafka.create(drivers as never, targetWith());
  const connection = await connect("kafka", { signal: new AbortController().signal } as never);
  expect(await operate({ f: "read" }, { connection } as never)).toEqual([7]);
});

describe("ready", () => {
  /** A client of two brokers, whose listeners advertise these hosts, by port. */
  function readyWith(hosts: Readonly<Record<number, (id: number) => string>>) {
    const dialed: string[] = [];
    class Pool {
      readonly pool = [];
      readonly address: { readonly host: string; readonly port: number };
      constructor(address: Pool["address"]) {
        this.address = address;
      }
    }
    class Broker {
      private readonly address: Pool["address"];
      constructor({ connectionPool }: { readonly connectionPool: Pool }) {
        this.address = connectionPool.address;
      }
      async connect() {
        const { host, port } = this.address;
        dialed.push(host);
        if (!host.startsWith("kafka")) throw Object.assign(new Error(), { code: "ENOTFOUND" });
        if (hosts[port] === undefined) throw Object.assign(new Error(), { code: "ECONNREFUSED" });
      }
      async metadata() {
        const { port } = this.address;
        return { brokers: [1, 2].map((nodeId) => ({ nodeId, host: hosts[port]!(nodeId), port })), topicMetadata: [] };
      }
    }
    const drivers = {
      "kafkajs/src/broker/index.js": { default: Broker },
      "kafkajs/src/network/connectionPool.js": { default: Pool },
      "kafkajs/src/network/socketFactory.js": { default: () => undefined },
      "kafkajs/src/loggers/index.js": { default: { createLogger: () => undefined } },
    };
    const target = { scheme: "kafka", user: undefined, password: undefined, path: undefined, options: {}, portOf: () => 9092 };
    const client = kafka.create(drivers as never, target);
    const servers = ["kafka1", "kafka2"];
    return {
      dialed,
      ready: () => client.ready({ servers, client: "c1", nodes: () => servers, signal: new AbortController().signal }),
    };
  }

  it.each(["localhost", "my-laptop"])("names the right port of a listener that advertises %s", async (host) => {
    const { ready, dialed } = readyWith({ 9092: () => host, 29092: (id) => `kafka${id}` });
    await expect(ready()).rejects.toThrow(new RegExp(`kafka1:9092 advertises ${host}:9092.*write the port 29092`));
    expect(dialed).not.toContain("localhost");
    dialed.length = 0;
    await expect(ready()).rejects.toThrow("write the port 29092");
    expect(dialed).toEqual([]);
  });

  it("says what is needed if no usual port will do", async () => {
    await expect(readyWith({ 9092: () => "127.0.0.1" }).ready()).rejects.toThrow("a listener that advertises the service's name");
  });
});

describe("suggest", () => {
  it("takes the listener that is advertised inside the network", () => {
    const env = {
      KAFKA_LISTENERS: "PLAINTEXT_HOST://:9092,CONTROLLER://:9093,PLAINTEXT://:19092",
      KAFKA_ADVERTISED_LISTENERS: "PLAINTEXT_HOST://localhost:29092,PLAINTEXT://kafka1:19092",
    };
    expect(suggest({ env })).toEqual({ scheme: "kafka", port: 19092 });
  });

  it("takes the container's port of a lone listener for the host", () => {
    const env = { KAFKA_LISTENERS: "CONTROLLER://:9093,HOST://:9092", KAFKA_ADVERTISED_LISTENERS: "HOST://localhost:29092" };
    expect(suggest({ env })?.port).toBe(9092);
    expect(suggest({})?.port).toBe(9092);
  });

  it("reads the flags of Redpanda", () => {
    const command = [
      "redpanda start",
      "--kafka-addr external://0.0.0.0:19092,internal://0.0.0.0:9094",
      "--advertise-kafka-addr external://localhost:19092,internal://redpanda-0:9094",
    ];
    expect(suggest({ image: "docker.redpanda.com/redpandadata/redpanda:v24.2.1", command })?.port).toBe(9094);
  });

  it("finds the credentials of a listener with SASL, and prefers it to one with TLS", () => {
    const env = {
      KAFKA_CFG_ADVERTISED_LISTENERS: "SECURE://kafka1:9091,CLIENT://:9095",
      KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: "SECURE:SSL, CLIENT:SASL_PLAINTEXT",
    };
    const expected = { scheme: "kafka", port: 9095, user: "app", password: "secret" };
    expect(suggest({ env: { ...env, KAFKA_CLIENT_USERS: "app,other", KAFKA_CLIENT_PASSWORDS: "secret,more" } })).toEqual(
      expected,
    );
    const jaas = 'PlainLoginModule required username="admin" password="own" user_app="secret";';
    expect(suggest({ env: { ...env, KAFKA_LISTENER_NAME_CLIENT_PLAIN_SASL_JAAS_CONFIG: jaas } })).toEqual(expected);
  });

  it("ignores controllers and tools", () => {
    expect(suggest({ env: { KAFKA_PROCESS_ROLES: "controller" } })).toBeUndefined();
    expect(suggest({ command: ["sh", "-c", "kafka-topics.sh --create --topic orders"] })).toBeUndefined();
    expect(suggest({ image: "provectuslabs/kafka-ui" })).toBeUndefined();
    expect(suggest({ image: "redpandadata/console" })).toBeUndefined();
  });
});
