import { describe, expect, it } from "vitest";
import { TORN } from "../../harness/protocol.ts";
import { FakeDisk } from "../locking/testing/fake-context.ts";
import type { LogEntry } from "./messages.ts";
import { TicketLog } from "./ticket-log.ts";

const taken = (ticket: number): LogEntry => ({ kind: "taken", ticket, owner: `c1#${ticket}.1`, client: "c1", leaseMs: 1_000 });

function written(...lines: readonly LogEntry[]): FakeDisk {
  const disk = new FakeDisk();
  const ticketLog = new TicketLog(disk);
  for (const line of lines) ticketLog.write(line);
  return disk;
}

function found(disk: FakeDisk): object {
  const ticketLog = new TicketLog(disk);
  ticketLog.recover();
  return {
    open: [...ticketLog.open.keys()],
    next: ticketLog.next,
    ...(ticketLog.serving && { serving: ticketLog.serving.ticket }),
  };
}

describe("the ticket log", () => {
  it("recovers the open tickets, the current one and the next number", () => {
    const disk = written(taken(1), taken(2), taken(3), { kind: "closed", ticket: 1 }, { kind: "called", ticket: 2, nth: 4 });
    expect(found(disk)).toEqual({ open: [2, 3], next: 4, serving: 2 });
  });

  it("remembers the count when no ticket is open", () => {
    expect(found(written(taken(1), taken(2), { kind: "closed", ticket: 1 }, { kind: "closed", ticket: 2 }))).toEqual({
      open: [],
      next: 3,
    });
  });

  it("ends at the first line that is torn or missing, and goes on from there", () => {
    const torn = written(taken(1), taken(2), taken(3));
    torn.logs.get("book")![1] = TORN;
    expect(found(torn)).toEqual({ open: [1], next: 2 });
    expect(torn.logs.get("book")).toHaveLength(1);
    const hole = written(taken(1), taken(2), taken(3));
    hole.logs.get("book")!.splice(1, 1);
    expect(found(hole)).toEqual({ open: [1], next: 2 });
  });

  it("is checkpointed when it gets long: the checkpoint is durable before the log is truncated", () => {
    const disk = new FakeDisk();
    const ticketLog = new TicketLog(disk);
    for (let ticket = 1; ticket <= 24; ticket++) ticketLog.write(taken(ticket));
    for (let ticket = 1; ticket <= 22; ticket++) ticketLog.write({ kind: "closed", ticket });
    const effects: string[] = [];
    disk.recordEffect = (line) => effects.push(line.split(" ").slice(0, 2).join(" "));
    ticketLog.sync();
    expect(effects).toEqual(["sync", "write fair-copy", "sync", "truncate book"]);
    expect(found(disk)).toEqual({ open: [23, 24], next: 25 });
  });

  it("applies no entry twice after a crash between the checkpoint and the truncation", () => {
    const disk = new FakeDisk();
    const ticketLog = new TicketLog(disk);
    for (let ticket = 1; ticket <= 24; ticket++) ticketLog.write(taken(ticket));
    const lines = [...disk.logs.get("book")!];
    ticketLog.sync();
    ticketLog.write({ kind: "closed", ticket: 24 });
    disk.logs.get("book")!.unshift(...lines);
    expect(found(disk)).toEqual({ open: Array.from({ length: 23 }, (_, i) => i + 1), next: 25 });
    const again = new TicketLog(disk);
    again.recover();
    again.write(taken(25));
    disk.logs.get("book")!.splice(0, lines.length);
    expect(found(disk)).toMatchObject({ next: 26 });
  });
});
