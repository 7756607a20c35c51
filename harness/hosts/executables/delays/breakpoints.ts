/**
 * Stops threads at the source points of their programs, with INT3 on the first byte of an instruction. Breakpoints are set when a fault
 * begins, and one that no fault wants is removed at its first hit. A hit without a delay takes no time and ends no turn, so it changes
 * nothing in a run.
 */

import { basename } from "node:path/posix";
import type { DelaySite } from "../../../sim/servers/delays.ts";
import { SI_KERNEL, SIGTRAP } from "../../syscalls/abi/signals.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import { codeIn } from "../debug/code-files.ts";
import { Warnings } from "../debug/stacks.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import { commands, pseudoSignals, registers } from "../stub/protocol.ts";
import type { Report } from "../stub/stub.ts";
import type { Thread } from "../tasks/tasks.ts";
import { sourcePointsOf } from "./find-points.ts";
import { ThreadDelays } from "./thread-delays.ts";

/** In the place of a report's signal: the thread is delayed, and has its `wakeMs`. */
export const delayedSignal = -1;

const INT3 = Buffer.of(0xcc);
/** A line that has used up its share of a fault's time runs without its breakpoint for this long. */
const restMs = 1;

interface Breakpoint {
  readonly address: number;
  readonly original: Buffer;
  readonly site: DelaySite;
  /** The threads that have been delayed here, and have yet to run the instruction. */
  readonly released: Set<Thread>;
}

/** Those of one address space. A forked one inherits INT3s, which are removed at their next hit like any other. */
interface Table {
  readonly byAddress: Map<number, Breakpoint>;
  /** What the epoch of the faults and the `codeChanges` of the space were when all were last set. */
  readonly epoch: number;
  readonly codeChanges: number;
  readonly resting: Breakpoint[];
  restsUntilMs: number;
}

export class Breakpoints {
  private readonly kernel: Kernel;
  private readonly delays: ThreadDelays;
  private readonly tables = new WeakMap<AddressSpace, Table>();
  private hasSetAny = false;

  constructor(kernel: Kernel) {
    this.kernel = kernel;
    this.delays = kernel.part(ThreadDelays);
  }

  /** Call it before a thread runs. */
  update(thread: Thread): void {
    const { epoch } = this.delays;
    if (epoch === 0) return;
    const { memory } = thread;
    const table = this.tables.get(memory);
    if (table?.epoch !== epoch || table.codeChanges !== memory.codeChanges)
      set(memory, [...this.findAll(thread).byAddress.values()]);
    else if (table.resting.length > 0 && this.kernel.nowMs >= table.restsUntilMs) set(memory, table.resting.splice(0));
  }

  /**
   * For a thread that has reported SIGTRAP. Returns undefined if it can be resumed, and otherwise the report to handle. `step` runs one
   * instruction of it.
   */
  onTrap(thread: Thread, report: Report, step: () => Report): Report | undefined {
    if (!this.hasSetAny || report.number !== SI_KERNEL) return report;
    const { memory } = thread;
    const table = this.tables.get(memory) ?? this.findAll(thread);
    const breakpoint = table.byAddress.get(report.rip - INT3.length);
    if (breakpoint === undefined) return report;
    const { address, original, site, released } = breakpoint;
    memory.stub.send(commands.setRegister, registers.rip, address);
    thread.rip = address;
    if (released.has(thread)) return stepOver(thread, breakpoint, step);
    const nowMs = (report.nowNs - this.kernel.clock.bootNs) / 1e6;
    const us = this.delays.delayAtLine(thread, site);
    if (us) {
      released.add(thread);
      thread.wakeMs = nowMs + us / 1_000;
      return { ...report, signal: delayedSignal };
    }
    memory.overwrite([address], original);
    released.clear();
    if (us === 0 && table.resting.push(breakpoint) === 1) table.restsUntilMs = nowMs + restMs;
    return undefined;
  }

  private findAll({ process, memory }: Thread): Table {
    const earlier = this.tables.get(memory)?.byAddress;
    const byAddress = new Map<number, Breakpoint>();
    for (const region of memory.regions.all) {
      const code = region.isShared ? undefined : codeIn(process, region);
      if (code === undefined || !code.isProgram || !code.file.hasDebugInfo) continue;
      const loss = `no thread is delayed at the source lines of ${basename(code.path)}`;
      const findPoints = () => sourcePointsOf(code.file);
      for (const point of this.kernel.part(Warnings).unlessFailing(loss, findPoints) ?? []) {
        const address = code.bias + point.address;
        if (address < region.start || address >= region.end) continue;
        const site = { line: point.line, operation: point.operation, isOwn: true };
        const released = earlier?.get(address)?.released ?? new Set();
        byAddress.set(address, { address, original: Buffer.of(point.opcode), site, released });
        this.delays.addLine(point.line);
      }
    }
    this.hasSetAny ||= byAddress.size > 0;
    const table = { byAddress, epoch: this.delays.epoch, codeChanges: memory.codeChanges, resting: [], restsUntilMs: 0 };
    this.tables.set(memory, table);
    return table;
  }
}

function set(memory: AddressSpace, breakpoints: readonly Breakpoint[]): void {
  const byRegion = new Map<unknown, number[]>();
  for (const { address } of breakpoints) {
    const region = memory.regions.at(address);
    if (region === undefined) continue;
    if (!byRegion.has(region)) byRegion.set(region, []);
    byRegion.get(region)!.push(address);
  }
  for (const addresses of byRegion.values())
    memory.overwrite(
      addresses.sort((a, b) => a - b),
      INT3,
    );
}

function stepOver(thread: Thread, { address, original, released }: Breakpoint, step: () => Report): Report | undefined {
  thread.memory.overwrite([address], original);
  const report = step();
  thread.memory.overwrite([address], INT3);
  // After a page fault it comes here again.
  if (report.rip !== address) released.delete(thread);
  const isStep = report.signal === pseudoSignals.stepped || (report.signal === SIGTRAP && report.number !== SI_KERNEL);
  return isStep ? undefined : report;
}
