/** A disk that is only memory: no fault reaches it, and nothing records its writes. */

import type { Disk, Log } from "../../../protocol.ts";
import type { Drive } from "../../../sim/servers/machine.ts";

export function memoryDisk(): Disk {
  const records = new Map<string, unknown>();
  const logs = new Map<string, unknown[]>();
  return {
    read: <T>(name: string) => records.get(name) as T | undefined,
    write: (name, value) => void records.set(name, value),
    sync: () => {},
    flush: () => Promise.resolve(),
    log<Entry>(name: string): Log<Entry> {
      const entries = (logs.get(name) ?? []) as Entry[];
      logs.set(name, entries);
      return {
        get length() {
          return entries.length;
        },
        get: (index) => entries[index],
        entries: () => [...entries],
        append: (entry) => void entries.push(entry),
        truncate: (length) => {
          entries.length = Math.min(entries.length, length);
        },
      };
    },
  };
}

/** A disk that never loses power, so the ordering of its writes does not matter. */
export function withoutFaults(disk: Disk): Drive {
  const sound: Omit<Drive, keyof Disk> = {
    put(write) {
      if (write.kind === "append") disk.log(write.name).append(write.value);
      else if (write.kind === "write") disk.write(write.name, write.value);
      if (write.also !== undefined) disk.write(write.also.name, write.also.value);
    },
    lackOfSpace: () => undefined,
    isTraced: false,
    traceRefusal() {},
    syncMs: () => 0,
    finishSync() {},
    failsSync: () => false,
  };
  return Object.assign(Object.create(disk) as Disk, sound);
}
