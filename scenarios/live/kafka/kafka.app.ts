/** Three Kafka servers, each a broker and a controller, with one topic of one partition. Clients use KafkaJS. ACKS is their `acks`. */

import type { Kafka, Producer } from "kafkajs";
import { type CommandNode, defineApp } from "seedquake/app";

const topic = "records";
const jars = "target/dependency";
const compiler = ["-XX:TieredStopAtLevel=1", "-XX:-UseDynamicNumberOfCompilerThreads", "-XX:CICompilerCount=1"];
const java = ["-Xmx256m", ...compiler, "-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp", `${jars}/*`];

function config(node: CommandNode): Record<string, string> {
  const settings = {
    "process.roles": "broker,controller",
    "node.id": node.index + 1,
    "log.dirs": `${node.folder}/logs`,
    listeners: `PLAINTEXT://${node.host}:${node.port("client")},CONTROLLER://${node.host}:${node.port("controller")}`,
    "advertised.listeners": `PLAINTEXT://${node.address(node.id, "client")},CONTROLLER://${node.address(node.id, "controller")}`,
    "controller.listener.names": "CONTROLLER",
    "controller.quorum.voters": node.peers.map((peer, i) => `${i + 1}@${node.address(peer, "controller")}`).join(","),
    "min.insync.replicas": 2,
    "offsets.topic.num.partitions": 1,
    "group.initial.rebalance.delay.ms": 0,
    // A broker that is cut off is replaced sooner than by default.
    "broker.heartbeat.interval.ms": 500,
    "broker.session.timeout.ms": 3_000,
    // Fewer threads and smaller buffers than by default.
    "log.cleaner.dedupe.buffer.size": 2_097_152,
    "log.index.size.max.bytes": 65_536,
    "num.io.threads": 2,
    "num.network.threads": 1,
    "background.threads": 2,
  };
  const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
  return { "server.properties": lines.join("") };
}

const explain = (cause: unknown) => Promise.reject(new Error("kafkajs cannot be loaded; run: npm install kafkajs", { cause }));

let kafka: Kafka | undefined;
let producer: Producer | undefined;
let reads = 0;

/** The library is imported here, so that the scenario can be listed without it. */
async function connect(servers: readonly string[]): Promise<{ kafka: Kafka; producer: Producer }> {
  const { Kafka, Partitioners, logLevel } = (await import("kafkajs").catch(explain)).default;
  kafka ??= new Kafka({ brokers: servers.map((host) => `${host}:9092`), logLevel: logLevel.NOTHING, requestTimeout: 5_000 });
  // A record that is sent again could be stored twice.
  producer ??= kafka.producer({
    retry: { retries: 0 },
    metadataMaxAge: 2_000,
    createPartitioner: Partitioners.DefaultPartitioner,
  });
  await producer.connect();
  return { kafka, producer };
}

/** Appends a marker that all replicas acknowledge, and returns the values before it. */
async function readAll(servers: readonly string[], marker: string): Promise<unknown[]> {
  const { kafka, producer } = await connect(servers);
  await producer.send({ topic, acks: -1, timeout: 500, messages: [{ key: marker, value: "" }] });
  const consumer = kafka.consumer({ groupId: marker, maxWaitTimeInMs: 100 });
  const values = new Map<string, unknown>();
  try {
    await consumer.subscribe({ topic, fromBeginning: true });
    return await new Promise((done, fail) => {
      const eachMessage = async ({ message }: { message: { offset: string; key: Buffer | null; value: Buffer | null } }) => {
        if (message.key === null) values.set(message.offset, JSON.parse(String(message.value)));
        else if (String(message.key) === marker) done([...values.values()]);
      };
      consumer.run({ autoCommit: false, eachMessage }).catch(fail);
    });
  } finally {
    consumer.disconnect().catch(() => {});
  }
}

export default defineApp({
  description: "a topic in Kafka",
  roles: {
    kafka: {
      executable: "java",
      readable: [jars],
      install: "mvn dependency:copy-dependencies",
      nodes: 3,
      ports: { client: 9092, controller: 9093 },
      config,
      setup: {
        args: (node) => [
          ...java,
          "kafka.tools.StorageTool",
          "format",
          "-t",
          "c2VlZHF1YWtlLWV4YW1wbA",
          "-c",
          `${node.folder}/server.properties`,
        ],
      },
      args: (node) => [...java, "kafka.Kafka", `${node.folder}/server.properties`],
    },
  },
  timeoutMs: 8_000,
  async ready({ servers, client }) {
    const admin = (await connect(servers)).kafka.admin();
    try {
      // The first replica is the leader.
      await admin.createTopics({ topics: [{ topic, replicaAssignment: [{ partition: 0, replicas: [1, 2, 3] }] }] });
    } finally {
      await admin.disconnect();
    }
    await readAll(servers, `${client}-${++reads}`);
  },
  async operate(op, { servers, client }) {
    if (op.f === "read") return readAll(servers, `${client}-${++reads}`);
    const { producer } = await connect(servers);
    await producer.send({ topic, acks: Number(process.env["ACKS"] ?? -1), messages: [{ value: JSON.stringify(op["value"]) }] });
    return null;
  },
});
