/** The system calls for the users and groups of a process. See credentials(7). */

import { integers } from "./abi/structures.ts";
import { type Credentials, capabilities, credentialsOf, type Ids, isPrivileged } from "./container.ts";
import { fail } from "./failure.ts";
import { userId } from "./limits.ts";
import { type CallTable, partial } from "./support.ts";
import type { Task } from "./task.ts";

type Kind = "uid" | "gid";

const note = `Outside a container, every process has the user and the group ${userId}, and no privileges. The threads of a process share their ids.`;
const fixedCapabilities = "Root has Docker's default capabilities, and other users have none.";
const maxGroups = 65_536;
/** The effective, permitted and inheritable sets of the first 32 capabilities. */
const capabilitySetBytes = 12;
const capabilityVersions = { first: 0x19980330, second: 0x20071026, latest: 0x20080522 };

const isKept = (id: number): boolean => (id | 0) === -1;

function update({ process, kernel }: Task, changes: Partial<Credentials>): void {
  if (kernel.container !== undefined) process.credentials = { ...credentialsOf(process), ...changes };
}

/** -1 keeps an id. An unprivileged process may only set ids that it has. */
function setIds(task: Task, kind: Kind, wanted: Ids): void {
  const own = credentialsOf(task.process);
  const idAt = (i: 0 | 1 | 2): number => (isKept(wanted[i]) ? own[kind][i] : wanted[i] >>> 0);
  const ids: Ids = [idAt(0), idAt(1), idAt(2)];
  if (!isPrivileged(own) && !ids.every((id) => own[kind].includes(id))) fail("EPERM");
  update(task, { [kind]: ids });
}

function idCalls(kind: Kind): CallTable {
  const idsOf = ({ process }: Task): Ids => credentialsOf(process)[kind];
  return {
    [`get${kind}`]: partial(note, (task) => idsOf(task)[0]),
    [`gete${kind}`]: partial(note, (task) => idsOf(task)[1]),
    [`getres${kind}`]: partial(note, (task, realAt, effectiveAt, savedAt) => {
      for (const [i, at] of [realAt, effectiveAt, savedAt].entries()) task.memory.write(at, integers(idsOf(task)[i]! | 0));
    }),
    [`set${kind}`]: partial(note, (task, id) => {
      setIds(task, kind, isPrivileged(credentialsOf(task.process)) ? [id, id, id] : [-1, id, -1]);
    }),
    [`setre${kind}`]: partial(note, (task, real, effective) => {
      const [oldReal, oldEffective] = idsOf(task);
      const next = isKept(effective) ? oldEffective : effective;
      const isSaved = !isKept(real) || (!isKept(effective) && effective !== oldReal);
      setIds(task, kind, [real, effective, isSaved ? next : -1]);
    }),
    [`setres${kind}`]: partial(note, (task, real, effective, saved) => setIds(task, kind, [real, effective, saved])),
  };
}

function getCapabilities({ memory, process, kernel }: Task, headerAt: number, at: number): void {
  const version = kernel.container === undefined ? capabilityVersions.latest : memory.read(headerAt, 4).readUInt32LE();
  if (!Object.values(capabilityVersions).includes(version)) memory.write(headerAt, integers(capabilityVersions.latest));
  const mask = isPrivileged(credentialsOf(process)) ? capabilities | 0 : 0;
  if (at !== 0) memory.write(at, Buffer.concat([integers(mask, mask)], version === capabilityVersions.first ? 12 : 24));
}

export const userCalls: CallTable = {
  ...idCalls("uid"),
  ...idCalls("gid"),
  getgroups: partial(note, ({ process, memory }, size, at) => {
    const { groups } = credentialsOf(process);
    if (size === 0 || groups.length === 0) return groups.length;
    if (size < groups.length) fail("EINVAL");
    memory.write(at, integers(...groups.map((id) => id | 0)));
    return groups.length;
  }),
  setgroups: partial(note, (task, count, at) => {
    if (task.kernel.container === undefined) task.kernel.absent(task.tid, "setgroups", "EPERM");
    if (!isPrivileged(credentialsOf(task.process))) fail("EPERM");
    if (count < 0 || count > maxGroups) fail("EINVAL");
    const groups = Array.from({ length: count }, (_, i) => task.memory.read(at + 4 * i, 4).readUInt32LE());
    update(task, { groups: groups.sort((a, b) => a - b) });
  }),
  capget: partial(fixedCapabilities, getCapabilities),
  capset: partial(
    "It has no effect. Outside a container, it can only drop all capabilities.",
    ({ kernel, memory, tid }, _headerAt, at) => {
      if (kernel.container !== undefined) return;
      if (memory.read(at, capabilitySetBytes).some((byte) => byte !== 0)) kernel.absent(tid, "capset", "EPERM");
    },
  ),
};
