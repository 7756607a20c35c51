/** Requests to etcd's JSON gateway. */

import type { ConnectionOptions } from "node:tls";
import { NotDone } from "../../common/define.ts";
import type { Target } from "../client.ts";
import { type Address, httpGreeting } from "../greetings.ts";
import { fetchWith } from "../https.ts";
import { tlsOptionsFor } from "../tls.ts";

export const greeting = httpGreeting("/version", /"etcdserver"/);

/** The gateway leaves out fields that are zero or empty, and writes 64-bit integers as strings. */
export interface KeyValue {
  readonly key: string;
  readonly value?: string;
  readonly mod_revision: string;
}

interface EtcdResponse {
  readonly header: { readonly revision: string };
  readonly kvs?: readonly KeyValue[];
  readonly deleted?: string;
  readonly succeeded?: boolean;
  readonly responses?: readonly { readonly response_range: EtcdResponse }[];
  readonly token?: string;
}

/**
 * Errors that come before a request is proposed to Raft: see processInternalRaftRequestOnce in etcdserver/v3_server.go, and the interceptors
 * of v3rpc. "database space exceeded" is not one, as the write that exceeds the quota is applied (apply/quota.go).
 */
const refusals = [
  "etcdserver: too many requests",
  "etcdserver: request is too large",
  "etcdserver: invalid auth token",
  "etcdserver: rpc not supported for learner",
  "etcdserver: not capable",
  "raft proposal dropped",
];

/** Converts the body of a response that is not successful. */
export function errorOf(status: number, body: string): Error {
  const message = /"message":\s*"([^"]*)"/.exec(body)?.[1] ?? /"error":\s*"([^"]*)"/.exec(body)?.[1];
  if (message !== undefined) return refusals.includes(message) ? new NotDone(message) : new Error(message);
  if (status === 400 && body.startsWith("CommonName")) return new Error(body.trim());
  const advice = status === 404 ? "; the client needs etcd's JSON gateway, which `enable-grpc-gateway: true` turns on" : "";
  return new Error(`HTTP status ${status}${advice}`);
}

const toBase64 = (text: string): string => Buffer.from(text).toString("base64");
const fromBase64 = (text: string): string => Buffer.from(text, "base64").toString();
export const encode = (value: unknown): string => toBase64(JSON.stringify(value));
export const decode = (pair: KeyValue | undefined): unknown =>
  pair?.value === undefined ? null : JSON.parse(fromBase64(pair.value));

/** The gateway of one server. Keys are relative to the client's prefix. */
export class Gateway {
  private readonly target: Target;
  private readonly address: Address;
  private tls: ConnectionOptions | undefined;
  private readonly prefix: string;
  private api = "v3";
  /** It outlives connections, because a member that is cut off can issue no other. */
  private token: string | undefined;

  constructor(target: Target, server: string) {
    this.target = target;
    this.address = { host: server, port: target.portOf(server) };
    this.prefix = `${target.path ?? "seedquake"}/`;
  }

  async open(signal: AbortSignal): Promise<this> {
    await this.findVersion(signal);
    return this.logIn(signal);
  }

  private get origin(): string {
    return `${this.address.host}:${this.address.port}`;
  }

  /** Finds the version of the API, and the options for TLS. */
  async findVersion(signal: AbortSignal): Promise<this> {
    this.tls = this.target.tls && (await tlsOptionsFor(this.target, greeting, this.address, signal));
    const response = await fetchWith(this.tls, `${this.origin}/version`, { signal, redirect: "error" });
    if (/"etcdserver":"3\.3\./.test(await response.text())) this.api = "v3beta";
    return this;
  }

  /** Does nothing if there is a token. */
  async logIn(signal: AbortSignal): Promise<this> {
    const { user, password = "" } = this.target;
    if (user === undefined || this.token !== undefined) return this;
    try {
      this.token = (await this.call("auth/authenticate", { name: user, password }, signal)).token;
    } catch (error) {
      if ((error as Error).message !== "etcdserver: authentication is not enabled") throw error;
    }
    return this;
  }

  async post(path: string, body: object, signal: AbortSignal, headers: Record<string, string> = {}): Promise<Response> {
    const response = await fetchWith(this.tls, `${this.origin}/${this.api}/${path}`, {
      method: "POST",
      headers: { ...headers, ...(this.token !== undefined && { authorization: this.token }) },
      body: JSON.stringify(body),
      redirect: "error",
      signal,
    });
    if (response.ok) return response;
    throw this.failure(response.status, await response.text());
  }

  /** Returns the error of a response. A token that the server has refused is dropped. */
  failure(status: number, body: string): Error {
    if (/invalid auth token|revision of auth store is old/.test(body)) this.token = undefined;
    return errorOf(status, body);
  }

  async call(path: string, body: object, signal: AbortSignal): Promise<EtcdResponse> {
    return (await (await this.post(path, body, signal)).json()) as EtcdResponse;
  }

  /** The sum of a counter over its labels. A counter that has labels is absent while it is 0. */
  async metric(name: string, signal: AbortSignal): Promise<number> {
    const response = await fetchWith(this.tls, `${this.origin}/metrics`, { signal, redirect: "error" });
    if (!response.ok) throw new Error(`/metrics has the HTTP status ${response.status}`);
    const samples = (await response.text()).matchAll(new RegExp(`^${name}(?:\\{.*\\})? (\\S+)$`, "gm"));
    return [...samples].reduce((sum, [, value]) => sum + Number(value), 0);
  }

  key(name: string): string {
    return toBase64(`${this.prefix}data/${name}`);
  }

  nameOf({ key }: KeyValue): string {
    return fromBase64(key).slice(`${this.prefix}data/`.length);
  }

  /** The range of all keys that operations use. "0" follows "/". */
  get allKeys(): { readonly key: string; readonly range_end: string } {
    return { key: this.key(""), range_end: toBase64(`${this.prefix}data0`) };
  }

  /** The key with which `ready` tests the cluster. */
  get readyKey(): string {
    return toBase64(`${this.prefix}ready`);
  }

  /** The key that is overwritten to fill the log. */
  get bulkKey(): string {
    return toBase64(`${this.prefix}bulk`);
  }

  get serializable(): boolean {
    return this.target.options["reads"] === "serializable";
  }

  async range(keys: object, signal: AbortSignal): Promise<readonly KeyValue[]> {
    return (await this.call("kv/range", { ...keys, serializable: this.serializable }, signal)).kvs ?? [];
  }

  /** Returns the revision. */
  async put(name: string, value: unknown, signal: AbortSignal): Promise<number> {
    return Number((await this.call("kv/put", { key: this.key(name), value: encode(value) }, signal)).header.revision);
  }
}
