/** Records which parts of one request the app reads and validates, by handing it proxies of the parsed body, query and headers. */

import { isRecord } from "../../races/call.ts";
import type { Schema } from "../../races/requests/openapi.ts";

/** A place in a request, such as ["body", "user", "email"] or ["query", "page"]. An item of a list is "0". */
export type Place = readonly string[];

/** What the app did with a request. */
export interface Observation {
  /** The places that it read, in order, whether or not the request had them. */
  readonly reads: Place[];
  /** Objects on which it looked for a method, with the type that has this method. */
  readonly types: { readonly place: Place; readonly type: "string" | "array" | "number" }[];
  /** Empty objects whose keys it listed, as it does to copy or print them. */
  readonly listed: Place[];
  readonly schemas: { readonly place: Place; readonly schema: Schema }[];
  /** Whether it parsed the body. */
  isParsed: boolean;
  /** Whether its own code looked for an uploaded file. */
  readsUpload?: boolean;
  /** Uncaught errors. */
  readonly errors: string[];
}

export const emptyObservation = (): Observation => ({
  reads: [],
  types: [],
  listed: [],
  schemas: [],
  isParsed: false,
  errors: [],
});

/** Holds an object's place. As an enumerable symbol it survives copying with `...` and Object.assign, and validators ignore it. */
const placeKey = Symbol("place");

/** Properties by which libraries recognise their own objects. */
const noise =
  /^(?:then|toJSON|inspect|nodeType|prototype|window|to[A-Z]\w*|\$.*|_(?!id$).*|@@.*|is[A-Z]\w*(?:Model|Method|Object|Instance|Builder|Error)|isJoi|isMongoose\w*)$/;
/** These inspect every value that is passed to them. */
const inspecting =
  /\/node_modules\/(?:knex|mongoose|mongodb|bson|mysql2?|sqlstring|sql-escaper|sequelize|pg[\w-]*|postgres|[\w-]*sqlite[\w-]*|typeorm|drizzle-orm|kysely|objection|\.?@?prisma|pino|winston|handlebars)\//;
const inPrisma = /\/[.@]prisma\/|\/runtime\/(?:library|client)\.m?js$/;
/** Members of strings and lists that are also usual names of fields. */
const alsoFields =
  /^(?:link|search|anchor|big|small|bold|fixed|sub|repeat|match|at|keys|values|entries|filter|sort|flat|with|fill|length)$/;

function typeWith(name: string): "string" | "array" | "number" | undefined {
  if (name in Object.prototype || alsoFields.test(name)) return undefined;
  if (name in String.prototype) return "string";
  return name in Array.prototype ? "array" : name in Number.prototype ? "number" : undefined;
}

export class Tracker {
  readonly observation = emptyObservation();
  private readonly copies = new WeakMap<object, Place>();
  /** True while an adapter works, whose reads are not the app's. */
  private isPaused = false;
  /** The fields of the body, as the app got them. */
  private body: Readonly<Record<string, unknown>> = {};
  private readonly callingFile: () => string | undefined;

  /** `callingFile` returns the innermost file of the program on the stack. */
  constructor(callingFile: () => string | undefined) {
    this.callingFile = callingFile;
  }

  /** Returns the value with a proxy in place of each object. */
  track(value: unknown, place: Place): unknown {
    if (Array.isArray(value)) return value.map((item) => this.track(item, [...place, "0"]));
    if (!isRecord(value)) return value;
    const target = value as Record<string | symbol, unknown>;
    const sent = new Set(Object.keys(target));
    for (const key of sent) target[key] = this.track(target[key], [...place, key]);
    if (place[0] !== "header") target[placeKey] = place;
    if (String(place) === "body") this.body = { ...target };
    const note = (key: string | symbol): void => {
      if (this.isPaused) return;
      if (key === Symbol.iterator && place.length > 1 && !this.isInPackage())
        this.observation.types.push({ place, type: "array" });
      if (typeof key === "symbol" || (key in target && !sent.has(key))) return;
      if (sent.has(key)) this.observation.reads.push([...place, key]);
      else this.noteMissing(place, key);
    };
    const noting = <Name extends "get" | "has">(name: Name) =>
      ((own: object, key: string | symbol) => {
        note(key);
        return Reflect[name](own, key);
      }) as NonNullable<ProxyHandler<object>[Name]>;
    const getOwnPropertyDescriptor = (own: object, key: string | symbol): PropertyDescriptor | undefined => {
      if (!(key in own)) note(key);
      return Reflect.getOwnPropertyDescriptor(own, key);
    };
    const ownKeys = (own: object): (string | symbol)[] => {
      if (!this.isPaused && sent.size === 0) this.observation.listed.push(place);
      return Reflect.ownKeys(own);
    };
    return new Proxy(target, { get: noting("get"), has: noting("has"), getOwnPropertyDescriptor, ownKeys });
  }

  /** For the value of `file` or `files` of a request. */
  trackUpload(value: unknown): unknown {
    if (!this.isInPackage()) this.observation.readsUpload = true;
    return value;
  }

  private isInPackage(): boolean {
    return this.callingFile()?.includes("node_modules") !== false;
  }

  private noteMissing(place: Place, key: string): void {
    const type = place.length > 1 ? typeWith(key) : undefined;
    const file = this.callingFile()?.replaceAll("\\", "/") ?? "";
    // Other ORMs look for their columns in a body. Prisma only asks whether it is one of its own types.
    if ((place.length > 1 && inspecting.test(file)) || inPrisma.test(file)) return;
    if (type !== undefined) this.observation.types.push({ place, type });
    else if (!noise.test(key) && !(key in Object.prototype) && /^[a-z_][\w-]*$/i.test(key) && key !== "length")
      this.observation.reads.push([...place, key]);
  }

  private placeOf(data: unknown): Place | undefined {
    if (typeof data !== "object" || data === null) return undefined;
    return this.copies.get(data) ?? (Reflect.get(data, placeKey) as Place | undefined);
  }

  copied(original: unknown, copy: unknown): void {
    const place = this.placeOf(original);
    if (place !== undefined && typeof copy === "object" && copy !== null) this.copies.set(copy, place);
  }

  /** A model describes the fields of the body that it gets unchanged and under their own names. */
  stores(values: unknown, describe: () => Schema): void {
    if (!isRecord(values) || this.placeOf(values) !== undefined) {
      this.validates(values, describe);
      return;
    }
    const passed = Object.keys(this.body).filter((name) => Object.hasOwn(values, name) && values[name] === this.body[name]);
    this.validates(this.body, () => {
      const { properties = {}, required = [] } = describe();
      const own = Object.entries(properties).filter(([name]) => passed.includes(name));
      if (own.length === 0) return undefined;
      return { type: "object", properties: Object.fromEntries(own), required: required.filter((name) => passed.includes(name)) };
    });
  }

  validates(data: unknown, describe: () => Schema | undefined): void {
    if (this.isPaused || !isRecord(data)) return;
    this.isPaused = true;
    try {
      const place = this.placeOf(data);
      // Middleware often checks `{ body, query, params }` with one schema.
      const parts = place === undefined ? ["body", "query"].filter((key) => this.placeOf(data[key])?.length === 1) : [];
      const schema = place === undefined && parts.length === 0 ? undefined : describe();
      if (schema === undefined) return;
      if (place !== undefined) this.observation.schemas.push({ place, schema });
      for (const key of parts)
        if (schema.properties?.[key] !== undefined)
          this.observation.schemas.push({ place: [key], schema: schema.properties[key] });
    } catch {
      // A schema that cannot be described is learned from its reads and its messages.
    } finally {
      this.isPaused = false;
    }
  }
}
