/** Observes a server from inside: which routes it has, and what it does with each request. Requests must come one at a time. */

import http from "node:http";
import { type Adapter, before, type RawRoute, type Reporter, wrap } from "./adapter.ts";
import { adonis } from "./routers/adonis.ts";
import { express } from "./routers/express.ts";
import { fastify } from "./routers/fastify.ts";
import { feathers } from "./routers/feathers.ts";
import { graphql } from "./routers/graphql.ts";
import { hapi } from "./routers/hapi.ts";
import { hono } from "./routers/hono.ts";
import { koa } from "./routers/koa.ts";
import { type Observation, Tracker } from "./tracking.ts";
import { ajv } from "./validators/ajv.ts";
import { classValidator } from "./validators/class-validator.ts";
import { joi } from "./validators/joi.ts";
import { mongoose } from "./validators/mongoose.ts";
import { valibot } from "./validators/valibot.ts";
import { yup } from "./validators/yup.ts";
import { zod } from "./validators/zod.ts";

export const adapters: readonly Adapter[] = [
  [adonis, express, fastify, feathers, graphql, hapi, hono, koa],
  [ajv, classValidator, joi, mongoose, valibot, yup, zod],
].flat(2);

/** What differs between the processes of the simulation and a real one. */
export interface Runtime<Process> {
  currentProcess(): Process | undefined;
  /** The innermost file of the program on the stack. */
  callingFile(): string | undefined;
  builtin(proc: Process, name: string): unknown;
  /** From now on, uncaught errors go to the listener, and do not end the process. */
  catchUncaught(proc: Process, listener: (error: unknown) => void): void;
}

interface Current<Process> {
  readonly tracker: Tracker;
  /** The text of a JSON body. */
  readonly json: string | undefined;
  /** Whether the app gets proxies. */
  readonly isTracked: boolean;
  /** The process that has received the request. */
  proc?: Process;
  /** From then on, the simulation itself parses the body, for the trace. */
  hasResponded?: boolean;
}

export class Observer<Process extends object> {
  private readonly runtime: Runtime<Process>;
  private readonly reporters = new WeakMap<Process, Reporter & { readonly lists: (() => readonly RawRoute[])[] }>();
  private readonly guarded = new WeakSet<Process>();
  private current: Current<Process> | undefined;
  /** The process that received the latest request. */
  private server: Process | undefined;

  constructor(runtime: Runtime<Process>) {
    this.runtime = runtime;
  }

  /** Patches the packages that a process loads from now on. `moduleSystem`: its `node:module`. */
  watchModules(proc: Process, moduleSystem: object): void {
    wrap<{ exports: unknown }>(Reflect.get(moduleSystem, "prototype"), "load", (module, [path], load) => {
      load();
      this.loaded(proc, String(path), module);
    });
  }

  loaded(proc: Process, path: string, module: { exports: unknown }): void {
    for (const adapter of adapters) if (adapter.file.test(path)) adapter.attach(module, this.reporterOf(proc));
  }

  /** Observes the HTTP servers of this thread until the returned function is called. */
  install(): () => void {
    const { parse } = JSON;
    const { emit } = http.Server.prototype;
    const receive = (request: unknown, response: unknown): void => this.receive(request as http.IncomingMessage, response);
    // Every framework's JSON body passes through here.
    JSON.parse = (text, reviver) => this.parsed(text, parse(text, reviver));
    http.Server.prototype.emit = function (this: http.Server, ...args: unknown[]): boolean {
      if (args[0] === "request") receive(args[1], args[2]);
      return Reflect.apply(emit, this, args) as boolean;
    };
    return () => {
      JSON.parse = parse;
      Reflect.deleteProperty(http.Server.prototype, "emit");
    };
  }

  /** Observes the next request, and fills the result until `end`. `json`: the text of its body. */
  begin(json: string | undefined, isTracked: boolean): Observation {
    this.current = { tracker: new Tracker(this.runtime.callingFile), json, isTracked };
    return this.current.tracker.observation;
  }

  end(): void {
    this.current = undefined;
  }

  /** The routes of the server that received the latest request. */
  routes(): RawRoute[] {
    return this.server === undefined ? [] : this.reporterOf(this.server).lists.flatMap((list) => list());
  }

  private reporterOf(proc: Process): Reporter & { readonly lists: (() => readonly RawRoute[])[] } {
    const lists: (() => readonly RawRoute[])[] = [];
    const reporter = this.reporters.get(proc) ?? {
      lists,
      routes: (list) => void lists.push(list),
      validates: (data, describe) => this.current?.tracker.validates(data, describe),
      stores: (values, describe) => this.current?.tracker.stores(values, describe),
      copied: (original, copy) => this.current?.tracker.copied(original, copy),
      builtin: (name) => this.runtime.builtin(proc, name),
    };
    this.reporters.set(proc, reporter);
    return reporter;
  }

  private parsed(text: unknown, value: unknown): unknown {
    const { current } = this;
    if (current?.json === undefined || current.proc === undefined || this.runtime.currentProcess() !== current.proc) return value;
    if (current.hasResponded === true || String(text) !== current.json) return value;
    current.tracker.observation.isParsed = true;
    return current.isTracked ? current.tracker.track(value, ["body"]) : value;
  }

  private receive(request: http.IncomingMessage, response: unknown): void {
    const [{ current }, proc] = [this, this.runtime.currentProcess()];
    // Later requests are the app's own, to other services.
    if (current === undefined || current.proc !== undefined || proc === undefined) return;
    current.proc = proc;
    this.server = proc;
    this.surviveErrors(proc);
    before(response, "end", () => {
      current.hasResponded = true;
    });
    if (!current.isTracked) return;
    const { tracker } = current;
    request.headers = tracker.track(request.headers, ["header"]) as http.IncomingHttpHeaders;
    for (const name of ["file", "files"]) trackProperty(request, name, (value) => tracker.trackUpload(value));
    trackProperty(request, "cookies", (value) => tracker.track(value, ["cookie"]));
    trackProperty(request, "query", (value) => tracker.track(value, ["query"]));
    if (current.json === undefined && request.headers["content-type"] !== undefined)
      trackProperty(request, "body", (value) => tracker.track(value, ["body"]));
  }

  /** Many servers die of a body with a wrong type, and a restart after each trial would take too long. */
  private surviveErrors(proc: Process): void {
    if (this.guarded.has(proc)) return;
    this.guarded.add(proc);
    this.runtime.catchUncaught(proc, (error) => this.current?.tracker.observation.errors.push(String(error)));
  }
}

/** Tracks a property that middleware assigns, or that a framework's prototype computes. */
function trackProperty(request: object, name: string, track: (value: unknown) => unknown): void {
  let value: unknown;
  Object.defineProperty(request, name, {
    configurable: true,
    enumerable: false,
    get: () => value ?? track(Reflect.get(Object.getPrototypeOf(request) as object, name, request)),
    set(next: unknown) {
      if (next !== value) value = track(next);
    },
  });
}
