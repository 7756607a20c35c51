/**
 * localStorage and sessionStorage. Browsers do not lock localStorage: each page has a copy, which hears of another tab's change a little
 * later. So two tabs can lose an update even under a Web Lock, as they do in Chromium. All copies end up in the order of the profile's own.
 */

import { textContent } from "../../../sim/model/contents.ts";
import { shortened } from "../../../text/data.ts";
import type { PageLoad } from "../page-load.ts";
import { dispatch, eventClasses } from "./events.ts";

/** Chromium's limit for the keys and values of one origin, in characters. */
const quota = 5 * 1024 * 1024;

/** A null `key` clears the storage, and a null `value` removes the key. */
interface Change {
  readonly key: string | null;
  readonly value: string | null;
}

interface Area {
  readonly items: Map<string, string>;
  /** Makes a change that alters `items`. */
  write(change: Change): void;
}

function apply(items: Map<string, string>, { key, value }: Change): void {
  if (key === null) items.clear();
  else if (value === null) items.delete(key);
  else items.set(key, value);
}

const areas = new WeakMap<object, Area>();

function areaOf(storage: object): Area {
  const area = areas.get(storage);
  if (area === undefined) throw new TypeError("Illegal invocation");
  return area;
}

function quotaError(key: string): DOMException {
  const message = `Failed to execute 'setItem' on 'Storage': Setting the value of '${key}' exceeded the quota.`;
  return new DOMException(message, "QuotaExceededError");
}

/** Each load has a class of its own, because pages patch its prototype. */
function createStorageClass(): new () => object {
  return class Storage {
    get length(): number {
      return areaOf(this).items.size;
    }
    key(index: number): string | null {
      return [...areaOf(this).items.keys()][index >>> 0] ?? null;
    }
    getItem(key: unknown): string | null {
      return areaOf(this).items.get(String(key)) ?? null;
    }
    setItem(key: unknown, value: unknown): void {
      setItem(areaOf(this), String(key), String(value));
    }
    removeItem(key: unknown): void {
      removeItem(areaOf(this), String(key));
    }
    clear(): void {
      if (areaOf(this).items.size > 0) areaOf(this).write({ key: null, value: null });
    }
    get [Symbol.toStringTag](): string {
      return "Storage";
    }
  };
}

function setItem(area: Area, key: string, value: string): void {
  if (area.items.get(key) === value) return;
  let size = key.length + value.length;
  for (const [other, text] of area.items) if (other !== key) size += other.length + text.length;
  if (size > quota) throw quotaError(key);
  area.write({ key, value });
}

function removeItem(area: Area, key: string): void {
  if (area.items.has(key)) area.write({ key, value: null });
}

/** Its items are also its properties, unless its prototype has one of that name. */
function expose(target: object, area: Area): object {
  const isItem = (name: PropertyKey): name is string => typeof name === "string" && !(name in target) && area.items.has(name);
  const write = (name: string, value: unknown): true => {
    setItem(area, name, String(value));
    return true;
  };
  const storage: object = new Proxy(target, {
    get: (_, name) => (isItem(name) ? area.items.get(name) : Reflect.get(target, name, storage)),
    set: (_, name, value) => (typeof name === "string" ? write(name, value) : Reflect.set(target, name, value)),
    has: (_, name) => isItem(name) || name in target,
    ownKeys: () => [...[...area.items.keys()].filter(isItem), ...Reflect.ownKeys(target)],
    getOwnPropertyDescriptor: (_, name) =>
      isItem(name)
        ? { value: area.items.get(name), writable: true, enumerable: true, configurable: true }
        : Reflect.getOwnPropertyDescriptor(target, name),
    defineProperty: (_, name, descriptor) =>
      typeof name === "string" ? write(name, descriptor.value) : Reflect.defineProperty(target, name, descriptor),
    deleteProperty(_, name) {
      if (isItem(name)) removeItem(area, name);
      return Reflect.deleteProperty(target, name);
    },
  });
  areas.set(storage, area);
  return storage;
}

/** The localStorage of one origin in one profile. */
class SharedStorage {
  readonly items = new Map<string, string>();
  readonly copies = new Set<LocalCopy>();
  /** How many changes it has had. */
  version = 0;
}

class LocalCopy implements Area {
  readonly items: Map<string, string>;
  private readonly load: PageLoad;
  private readonly shared: SharedStorage;
  private readonly announce: (init: Record<string, unknown>) => void;
  /** By key, and null for `clear`: the version that this page's last change has made. An earlier change that arrives later must not undo it. */
  private readonly ownVersions = new Map<string | null, number>();

  constructor(load: PageLoad, announce: (init: Record<string, unknown>) => void) {
    this.load = load;
    this.announce = announce;
    this.shared = load.profile.shared(load.url.origin, SharedStorage, () => new SharedStorage());
    this.items = new Map(this.shared.items);
    this.shared.copies.add(this);
    load.profile.disk.openOrigin(load.url.origin, load.nowUs);
    load.onEnd.push(() => this.shared.copies.delete(this));
  }

  write(change: Change): void {
    const { load, shared } = this;
    const { key, value } = change;
    if (key !== null && value !== null && value.length > (this.items.get(key)?.length ?? -1) && load.profile.isFull)
      throw quotaError(key);
    const oldValue = key === null ? null : (shared.items.get(key) ?? null);
    const version = ++shared.version;
    this.ownVersions.set(key, version);
    this.writeToDisk(change);
    apply(this.items, change);
    apply(shared.items, change);
    load.state("storage-commit", () => ({
      text: describe(change),
      line: load.sourceLine(),
      stores: ["localStorage"],
      contents: [{ ...textContent(value ?? ""), place: key === null ? ["localStorage"] : ["localStorage", JSON.stringify(key)] }],
    }));
    for (const other of shared.copies) {
      if (other === this) continue;
      const receive = (): void => {
        other.receive(change, version);
        if (key === null || oldValue !== value) other.announce({ key, oldValue, newValue: value, url: load.url.href });
      };
      other.load.post("storage", receive, other.load.hopMs());
    }
  }

  /** Call it before the change is made. */
  private writeToDisk({ key }: Change): void {
    const { items } = this.shared;
    const { profile, url, nowUs } = this.load;
    const before = (key === null ? [...items.keys()] : [key]).map((one) => ({ key: one, value: items.get(one) ?? null }));
    profile.disk.addItem(url.origin, {
      beganAtUs: nowUs,
      atUs: nowUs,
      subject: () => (key === null ? "clear()" : JSON.stringify(shortened(key, 30))),
      undo() {
        for (const change of before) apply(items, change);
      },
    });
  }

  private receive({ key, value }: Change, version: number): void {
    const isNewer = (one: string | null): boolean => (this.ownVersions.get(one) ?? 0) < version;
    if (!isNewer(null)) return;
    for (const one of key === null ? [...this.items.keys()] : [key]) if (isNewer(one)) apply(this.items, { key: one, value });
  }
}

function describe({ key, value }: Change): string {
  if (key === null) return "clears localStorage";
  return value === null
    ? `removes ${JSON.stringify(key)} from localStorage`
    : `sets ${JSON.stringify(key)} in localStorage to ${shortened(value, 60) || '""'}`;
}

export function createWebStorage(load: PageLoad, window: EventTarget): Record<string, unknown> {
  const Storage = createStorageClass();
  const announce = (init: Record<string, unknown>): void =>
    void dispatch(load, window, new eventClasses.StorageEvent("storage", { ...init, storageArea: localStorage }));
  const localStorage: object = expose(new Storage(), new LocalCopy(load, announce));
  const { sessions } = load.slot;
  const items = sessions.get(load.url.origin) ?? new Map<string, string>();
  sessions.set(load.url.origin, items);
  return { Storage, localStorage, sessionStorage: expose(new Storage(), { items, write: (change) => apply(items, change) }) };
}
