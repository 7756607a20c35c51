/**
 * Object stores with the S3 API, such as MinIO, SeaweedFS and Garage, through the AWS SDK. No response to a write counts as a definite
 * failure: S3 leaves the outcome of a 5xx open, and a proxy such as nginx retries a PUT, so a 4xx may belong to its second attempt.
 */

import type * as Aws from "@aws-sdk/client-s3";
import { type Asked, NotDone } from "../../common/define.ts";
import type { BuiltInClient, ClientFunctions, Service, Suggestion, Target } from "../client.ts";
import { from, readyWhen, scoped, sleep } from "../primaries.ts";
import { flag, imageName, portIn, variable } from "../services.ts";
import { atPort } from "../status.ts";
import { defaultWorkload, perform, plainWorkloads, type Store } from "../stores.ts";
import { tlsOptionsFor } from "../tls.ts";
import { needs } from "./needs.ts";
import { greeting, s3Status } from "./status.ts";

interface Drivers {
  readonly "@aws-sdk/client-s3": Pick<typeof Aws, "S3">;
}

const defaultPort = 9000;
const recordsPrefix = "seedquake/records/";
const valuesPrefix = "seedquake/values/";
/** How many of the listed records a read of the workload downloads. */
const downloadsPerRead = 12;
/** More would wait for a socket, and be sent again while they wait. */
const maxParallelDownloads = 32;
const hedgeAfterMs = 300;

/** A server without conditional writes ignores their headers. */
const needOfCas = "?conditionalWrites=true in `connect`";

const bucketOf = ({ path }: Target): string => path ?? "seedquake";
const hasConditionalWrites = ({ options }: Target): boolean => options["conditionalWrites"] === "true";
const statusOf = (error: unknown): number | undefined => (error as Aws.S3ServiceException).$metadata?.httpStatusCode;

/** The endpoint, region and credentials are explicit, so the SDK does not look for a configuration file or a metadata service. */
async function open(drivers: Drivers, target: Target, host: string, signal: AbortSignal): Promise<Aws.S3> {
  const { user, password, options } = target;
  const port = target.portOf(host);
  const tls = target.tls && (await tlsOptionsFor(target, greeting, { host, port }, signal));
  const agent = { keepAlive: true, maxSockets: 64 };
  const s3 = new drivers["@aws-sdk/client-s3"].S3({
    endpoint: `${tls === undefined ? "http" : "https"}://${host}:${port}`,
    region: options["region"] ?? "us-east-1",
    credentials: { accessKeyId: user ?? "anonymous", secretAccessKey: password ?? "" },
    ...(user === undefined && { signer: { sign: async (request) => request } }),
    defaultsMode: "legacy",
    forcePathStyle: true,
    maxAttempts: 1,
    followRegionRedirects: false,
    // Many compatible servers lack the newer checksums.
    requestChecksumCalculation: "WHEN_REQUIRED",
    responseChecksumValidation: "WHEN_REQUIRED",
    requestHandler: tls === undefined ? { httpAgent: agent } : { httpsAgent: { ...agent, ...tls } },
  });
  signal.addEventListener("abort", () => s3.destroy());
  return s3;
}

/**
 * Sends a read again whenever it has had no response for a while, and returns the first response. An operation has many reads, and would
 * never complete behind a proxy that sends some of them to a dead server.
 */
export async function hedged<T>(signal: AbortSignal, send: (abortSignal: AbortSignal) => Promise<T>): Promise<T> {
  const done = new AbortController();
  const attempts: Promise<{ readonly response: T }>[] = [];
  try {
    for (;;) {
      signal.throwIfAborted();
      attempts.push(send(AbortSignal.any([signal, done.signal])).then((response) => ({ response })));
      const first = await Promise.race([...attempts, sleep(hedgeAfterMs).then(() => undefined)]);
      if (first !== undefined) return first.response;
    }
  } finally {
    done.abort();
  }
}

/** What one client knows of the records, by their keys. */
class Records {
  /** Those that it has tried to download, the latest last. */
  readonly tried = new Set<string>();
  /** Those whose writes were acknowledged to it. */
  readonly acknowledged = new Set<string>();
  /** By server: those that a last read has found intact before it failed. Its retry skips them, so that it ends however many there are. */
  readonly intact = new Map<string, Set<string>>();
}

/** The requests of one operation. */
class Bucket implements Store {
  private readonly s3: Aws.S3;
  private readonly target: Target;
  private readonly name: string;
  private readonly signal: AbortSignal;
  private readonly records: Records;
  private readonly intact: Set<string> | undefined;

  /** `intact`: given for a last read, which verifies all records. */
  constructor(s3: Aws.S3, target: Target, signal: AbortSignal, records = new Records(), intact?: Set<string>) {
    this.intact = intact;
    this.s3 = s3;
    this.target = target;
    this.name = bucketOf(target);
    this.signal = signal;
    this.records = records;
  }

  /** Each request has its own signal, because Node warns of one with many listeners. */
  private get options(): { readonly abortSignal: AbortSignal } {
    return { abortSignal: AbortSignal.any([this.signal]) };
  }

  async exists(): Promise<boolean> {
    try {
      await this.s3.listObjectsV2({ Bucket: this.name, Prefix: valuesPrefix, MaxKeys: 1 }, this.options);
      return true;
    } catch (error) {
      if (statusOf(error) !== 404) throw error;
      return false;
    }
  }

  /** A user may be allowed to use a bucket, but not to create one. */
  async create(): Promise<void> {
    if (!(await this.exists())) await this.s3.createBucket({ Bucket: this.name }, this.options);
  }

  async insert(record: number): Promise<void> {
    await this.put(recordsPrefix + record, record);
    this.records.acknowledged.add(recordsPrefix + record);
  }

  /** A listing does not show that the contents have survived, so a read also downloads those that were checked least recently, or all. */
  async list(): Promise<readonly unknown[]> {
    const keys = await this.keys();
    const { intact } = this;
    const order = new Map([...this.records.tried].map((key, i) => [key, i]));
    const sorted = keys.toSorted((a, b) => (order.get(a) ?? -1) - (order.get(b) ?? -1));
    const due = intact === undefined ? sorted.slice(0, downloadsPerRead) : sorted.filter((key) => !intact.has(key));
    const values = new Map<string, unknown>(keys.map((key) => [key, Number(key.slice(recordsPrefix.length))]));
    const work = async (): Promise<void> => {
      for (let key = due.shift(); key !== undefined; key = due.shift()) await this.verify(key, values);
    };
    // After an error, the other downloads stop too.
    await Promise.all(Array.from({ length: Math.min(due.length, maxParallelDownloads) }, work)).finally(() => due.splice(0));
    intact?.clear();
    return [...values.values()];
  }

  /** Replaces the value that the name of a record implies with its contents. */
  private async verify(key: string, values: Map<string, unknown>): Promise<void> {
    const { tried, acknowledged } = this.records;
    try {
      const object = await this.download(key);
      if (object === undefined) values.delete(key);
      else if (object.value === values.get(key)) this.intact?.add(key);
      else values.set(key, object.value);
    } catch (error) {
      // An interrupted write may leave an object that is listed but unreadable. Only its writer knows whether it was acknowledged.
      if (acknowledged.has(key) || statusOf(error) === undefined) throw error;
    }
    tried.delete(key);
    tried.add(key);
  }

  async get(key: string): Promise<unknown> {
    return (await this.download(valuesPrefix + key))?.value ?? null;
  }

  set(key: string, value: number | null): Promise<unknown> {
    if (value === null) return this.s3.deleteObject({ Bucket: this.name, Key: valuesPrefix + key }, this.options);
    return this.put(valuesPrefix + key, value);
  }

  async compareAndSet(key: string, expected: number | null, to: number): Promise<boolean> {
    if (!hasConditionalWrites(this.target)) throw new NotDone(`cas needs ${needOfCas}`);
    const object = await this.download(valuesPrefix + key).catch((cause: unknown) => {
      throw new NotDone("the value could not be read", { cause });
    });
    if ((object?.value ?? null) !== expected) return false;
    await this.put(valuesPrefix + key, to, object === undefined ? { IfNoneMatch: "*" } : { IfMatch: object.etag });
    return true;
  }

  private put(key: string, value: number, condition: Partial<Aws.PutObjectRequest> = {}): Promise<unknown> {
    return this.s3.putObject({ ...condition, Bucket: this.name, Key: key, Body: String(value) }, this.options);
  }

  /** Returns undefined if there is no such object. Contents that are no number stay text, which no checker accepts. */
  private async download(key: string): Promise<{ readonly value: unknown; readonly etag: string | undefined } | undefined> {
    try {
      return await hedged(this.signal, async (abortSignal) => {
        const { Body, ETag } = await this.s3.getObject({ Bucket: this.name, Key: key }, { abortSignal });
        const text = await Body!.transformToString();
        return { value: /^-?\d+$/.test(text) ? Number(text) : text, etag: ETag };
      });
    } catch (error) {
      // A 404 without this code may be a proxy's.
      if ((error as Error).name === "NoSuchKey") return undefined;
      throw error;
    }
  }

  private async keys(): Promise<string[]> {
    const keys: string[] = [];
    let token: string | undefined;
    do {
      const request = { Bucket: this.name, Prefix: recordsPrefix, ContinuationToken: token };
      const page = await hedged(this.signal, (abortSignal) => this.s3.listObjectsV2(request, { abortSignal }));
      for (const { Key } of page.Contents ?? []) if (Key !== recordsPrefix) keys.push(Key!);
      if (page.IsTruncated && page.NextContinuationToken === undefined)
        throw new Error("the listing is truncated, but has no continuation token");
      token = page.IsTruncated ? page.NextContinuationToken : undefined;
    } while (token !== undefined);
    return keys;
  }
}

function create(drivers: Drivers, target: Target): ClientFunctions<Aws.S3> {
  const records = new Records();
  const bucketOn = async (server: string, signal: AbortSignal, own = target): Promise<Bucket> =>
    new Bucket(await open(drivers, own, server, signal), target, signal);

  /** The cluster has formed when each server accepts a write, and the next one returns it. */
  async function form({ servers, signal }: Omit<Asked, "session">): Promise<void> {
    const buckets = await Promise.all(servers.map((server) => bucketOn(server, signal).catch(from(server))));
    await buckets[0]!.create().catch(from(servers[0]!));
    for (const [i, server] of servers.entries()) {
      const next = (i + 1) % servers.length;
      await buckets[i]!.set(`mark-${server}`, i).catch(from(server));
      if ((await buckets[next]!.get(`mark-${server}`).catch(from(servers[next]!))) !== i)
        throw new Error(`a write on ${server} has not reached ${servers[next]}`);
    }
    // A new SeaweedFS accepts one write, and then stalls for seconds while it adds volumes.
    await sleep(500);
    await buckets[0]!.set("mark", 0).catch(from(servers[0]!));
  }

  return {
    // A bucket that was lost is created again, so that the next read shows the loss.
    ready: readyWhen({ form, rejoin: async (server, signal) => (await bucketOn(server, signal)).create() }),
    connect: (server, { signal }) => open(drivers, target, server, signal),
    operate(op, { connection, server, signal, run, isFinal }) {
      if (isFinal && !records.intact.has(server)) records.intact.set(server, new Set());
      const intact = isFinal ? records.intact.get(server) : undefined;
      return perform(new Bucket(connection, target, signal, records, intact), op, run!.workload);
    },
    status: s3Status(target, defaultPort, ({ host, port }, signal) =>
      scoped(signal, async (until) => (await bucketOn(host, until, atPort(target, port))).exists()),
    ),
  };
}

function suggest(service: Service): Suggestion | undefined {
  const image = imageName(service);
  const scheme = "s3";
  const words = service.command.flatMap((part) => part.split(/\s+/));
  if (image === "minio" || image === "rustfs") {
    const setting = (...names: string[]): string | undefined =>
      variable(service, ...names.map((name) => `${image.toUpperCase()}_${name}`));
    const port = portIn(flag(service, "--address") ?? setting("ADDRESS", "API_PORT_NUMBER")) ?? defaultPort;
    const user = setting("ROOT_USER", "ACCESS_KEY") ?? `${image}admin`;
    const hasTls = Object.keys(service.files ?? {}).some((path) => /\/(?:public\.crt|rustfs_cert\.pem)$/.test(path));
    return {
      scheme,
      port,
      ...(hasTls && { options: { tls: "true" } }),
      user,
      password: setting("ROOT_PASSWORD", "SECRET_KEY") ?? `${image}admin`,
    };
  }
  if (image === "seaweedfs" && words.some((word) => /^(?:s3|mini|--?s3(?:=true)?)$/.test(word))) {
    const port = portIn(flag(service, words.includes("s3") ? "-port" : "-s3.port")) ?? 8333;
    return { scheme, port, user: variable(service, "AWS_ACCESS_KEY_ID"), password: variable(service, "AWS_SECRET_ACCESS_KEY") };
  }
  if (image !== "garage") return undefined;
  return {
    scheme,
    port: 3900,
    user: variable(service, "GARAGE_DEFAULT_ACCESS_KEY"),
    password: variable(service, "GARAGE_DEFAULT_SECRET_KEY"),
    path: variable(service, "GARAGE_DEFAULT_BUCKET"),
    options: { region: "garage" },
  };
}

export const s3: BuiltInClient<Drivers, Aws.S3> = {
  name: "S3",
  schemes: { s3: defaultPort },
  aliases: { "s3+http": "s3", "s3+https": "s3?tls=true" },
  modules: ["@aws-sdk/client-s3"],
  options: { region: "any", conditionalWrites: ["true", "false"] },
  ignoredOptions: ["forcePathStyle", "s3ForcePathStyle", "use_path_style"],
  needs,
  greeting,
  workloads: plainWorkloads,
  unsupportedOperations: (target) => (hasConditionalWrites(target) ? {} : { cas: needOfCas }),
  defaults: () => defaultWorkload,
  guarantee: (target) => ({
    summary: "reads and listings that show every acknowledged write, as in Amazon S3",
    settings: [
      ...(hasConditionalWrites(target) ? ["If-Match and If-None-Match for cas"] : []),
      `a read of all records downloads ${downloadsPerRead} and takes the others from the listing, but the last reads download all`,
    ],
  }),
  suggest,
  create,
};
