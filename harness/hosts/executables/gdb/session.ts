/** One session of GDB's remote protocol in all-stop mode: reports stops, and responds to packets until GDB resumes the program. */

import type { Thread } from "../tasks/tasks.ts";
import type { Connection } from "./connection.ts";
import { crashSignals, type Resumption, type StopReason } from "./debuggee.ts";
import { framed, hexOfText, PacketReader, textOfHex } from "./packets.ts";
import { Queries, type Stopped } from "./queries.ts";

export interface SessionOptions {
  /** The virtual time, for `monitor time`. */
  describeTime(): string;
  /** Called at the first change of memory or a register. */
  onChange(): void;
}

export class Session {
  /** Set when GDB has detached or closed the connection. */
  hasEnded = false;
  private readonly connection: Pick<Connection, "isReadable" | "receive" | "send">;
  private readonly options: SessionOptions;
  private readonly reader = new PacketReader();
  private readonly queries = new Queries();
  private acknowledges = true;
  /** Whether GDB waits for a stop. */
  private isResumed = false;
  private isInterrupted = false;

  constructor(connection: Session["connection"], options: SessionOptions) {
    this.connection = connection;
    this.options = options;
  }

  /** While the program runs: whether the user has pressed Ctrl-C, or GDB has gone. */
  get wantsStop(): boolean {
    while (!this.hasEnded && this.connection.isReadable) this.receive();
    for (let next = this.reader.next(); next !== undefined; next = this.reader.next())
      this.isInterrupted ||= next.kind === "interrupt";
    return this.isInterrupted || this.hasEnded;
  }

  /** Prints a line in GDB, which listens only while the program runs. */
  print(line: string): void {
    if (this.isResumed) this.send(`O${hexOfText(`${line}\n`)}`);
  }

  /** Tells GDB that the program has exited. */
  end(): void {
    if (this.isResumed) this.send("W00");
    this.hasEnded = true;
  }

  /** Blocks until GDB resumes the program. */
  serve(stopped: Stopped, reason: StopReason): Resumption {
    const { queries } = this;
    const stopReply = `${describeStop(reason)}thread:${queries.idOf(stopped.thread).toString(16)};`;
    queries.select(stopped.thread);
    if (this.isResumed) this.send(stopReply);
    this.isResumed = false;
    this.isInterrupted = false;
    for (let packet = this.nextPacket(); packet !== undefined; packet = this.nextPacket()) {
      if (packet.startsWith("vCont;")) {
        this.isResumed = true;
        return this.resumptionOf(packet, stopped);
      }
      // Killing the program would change the run, so it only detaches. That packet has no response.
      if (packet === "k") this.hasEnded = true;
      const hadChanged = queries.hasChanged;
      this.send(packet === "?" ? stopReply : this.respond(packet, stopped));
      if (queries.hasChanged && !hadChanged) this.options.onChange();
      if (packet === "QStartNoAckMode") this.acknowledges = false;
      if (packet.startsWith("D")) this.hasEnded = true;
    }
    return {};
  }

  private respond(packet: string, stopped: Stopped): string {
    if (packet === "QStartNoAckMode" || packet.startsWith("D")) return "OK";
    if (!packet.startsWith("qRcmd,")) return this.queries.respond(packet, stopped);
    const command = textOfHex(packet.slice("qRcmd,".length)).trim();
    return hexOfText(command === "time" ? `${this.options.describeTime()}\n` : "expected `monitor time`\n");
  }

  /** The leftmost action that names a thread applies to it. A signal in an action is ignored, since the run delivers it anyway. */
  private resumptionOf(packet: string, stopped: Stopped): Resumption {
    const threads: Thread[] = [];
    let step: Resumption["step"];
    for (const part of packet.split(";").slice(1)) {
      const [action = "", id = "-1"] = part.split(":");
      const thread = id === "-1" ? stopped.thread : this.queries.find(stopped, Number.parseInt(id, 16));
      const [start = 0, end = 0] =
        action[0] === "r"
          ? action
              .slice(1)
              .split(",")
              .map((one) => Number.parseInt(one, 16))
          : [];
      if (thread !== undefined && /^[sSr]/.test(action)) step ??= { thread, start, end };
      if (id === "-1") return { step };
      if (thread !== undefined) threads.push(thread);
    }
    return { step, threads };
  }

  private nextPacket(): string | undefined {
    while (!this.hasEnded) {
      const next = this.reader.next();
      if (next === undefined) this.receive();
      else if (next.kind !== "interrupt" && this.acknowledges) this.connection.send(next.kind === "packet" ? "+" : "-");
      if (next?.kind === "packet") return next.data;
    }
    return undefined;
  }

  private receive(): void {
    const text = this.connection.receive();
    if (text === undefined) this.hasEnded = true;
    else this.reader.add(text);
  }

  private send(data: string): void {
    if (!this.hasEnded) this.connection.send(framed(data));
  }
}

/** The start of a stop reply. */
function describeStop(reason: StopReason): string {
  if (reason.kind === "signal") return `T${crashSignals.get(reason.signal)!.toString(16).padStart(2, "0")}`;
  if (reason.kind === "watchpoint") return `T05watch:${reason.address.toString(16)};`;
  return { breakpoint: "T05swbreak:;", step: "T05", interrupt: "T02", other: "T00" }[reason.kind];
}
