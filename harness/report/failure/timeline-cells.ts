/** What a record of the trace looks like in its node's column of a timeline. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { messageDetail, messageName } from "../words/messages.ts";
import type { OperationWords } from "../words/operations.ts";
import { formatData, ms, visible } from "../words/text.ts";

/** The legend at the top of every timeline. ASCII only, because the file is read in editors, terminals and mails. */
export const legend: readonly string[] = [
  "->  sends      =>  sends, arrives twice   -h  sends, held back      -x  sends, lost      -/  sends, cut off",
  "<-  receives   x-  arrives, not received  @   timer                 w a t  disk: write, append, truncate; s  sync",
  "[   invokes    ]   returns                *   fact                  !   goal             #   log",
  "X   crash (x while down)                  ^   start, restart        Z   pause (z while asleep)",
  "<>  is connected                          ><  its connection is gone               o   order             c   clock",
  "Cells are cut to their column's width (~ at the end); trace.jsonl has everything.",
];

export interface Cell {
  readonly text: string;
  /** 0: always shown. 1: left out of a very long run. 2: the ordinary course of things, left out of the middle of quiet periods. */
  readonly quiet: 0 | 1 | 2;
  /** What it is counted as when it is left out; absent for what has been counted already (the arrival of a message). */
  readonly name?: string;
}

const sends = { sent: "->", doubled: "=>", lost: "-x", cut: "-/", held: "-h" } as const;
const importantCell = (text: string): Cell => ({ text, quiet: 0 });
const routineCell = (text: string, name: string): Cell => ({ text, quiet: 2, name });
const withData = (text: string, data: unknown): string => (data === undefined ? text : `${text} ${formatData(data)}`);

/** The cell of a record; `undefined` for what takes a whole line. */
export function cellOf(record: TraceRecord, operations: OperationWords): Cell | undefined {
  switch (record.kind) {
    case "send": {
      const { channel, message, to, fate } = record;
      const name = messageName(channel, message);
      const text = `${sends[fate]} ${to} ${name} ${messageDetail(channel, message)}`.trimEnd();
      return { text, quiet: fate === "sent" ? 2 : fate === "held" ? 0 : 1, name };
    }
    case "deliver": {
      const { channel, message, from } = record;
      return { text: `<- ${from} ${messageName(channel, message)} ${messageDetail(channel, message)}`.trimEnd(), quiet: 2 };
    }
    case "drop":
      return { text: `x- ${record.from} ${messageName(record.channel, record.message)}`, quiet: 1 };
    case "order":
      return importantCell(`o ${visible(record.order)}`);
    case "connect":
      return importantCell(`<> ${record.peer}`);
    case "disconnect":
      return importantCell(`>< ${record.peer} ${record.why}`);
    case "timer":
      return routineCell(withData(`@ ${visible(record.name)}`, record.data), `timer ${visible(record.name)}`);
    case "write":
      return routineCell(`w ${visible(record.record)} ${formatData(record.value)}`, "disk");
    case "append":
      return routineCell(`a ${visible(record.log)}[${record.index}] ${formatData(record.value)}`, "disk");
    case "truncate":
      return routineCell(`t ${visible(record.log)} to ${record.length}`, "disk");
    case "sync":
      return routineCell("s sync", "disk");
    case "log":
      return routineCell(withData(`# ${visible(record.message)}`, record.data), "log");
    case "fact": {
      const data = formatData(record.data ?? {});
      return importantCell(data === "{}" ? `* ${visible(record.name)}` : `* ${visible(record.name)} ${data}`);
    }
    case "goal":
      return importantCell(`! ${visible(record.name)}`);
    case "start":
      return importantCell("^ start");
    case "restart":
      return importantCell("^ restart");
    case "crash":
      return importantCell(
        record.cut === undefined ? "X crash" : `X crash ${record.cut.after}/${record.cut.of} ${visible(record.cut.handler)}`,
      );
    case "wipe":
      return importantCell("X disk wiped");
    case "disk":
      return importantCell(`X ${visible(record.says)}`);
    case "pause":
      return importantCell("Z pause");
    case "resume":
      return importantCell("^ resume");
    case "clock":
      return importantCell(`c clock ${clockWords(record)}`);
    case "invoke":
      return importantCell(`[ ${operations.asked(record.op)}`);
    case "return":
      return importantCell(`] ${operations.outcome(record)}`);
    case "fault":
    case "heal":
    case "violation":
      return undefined;
  }
}

/** "+200.000 ms", "-30.000 ms, runs 5000 ppm fast": how wrong the clocks of a node are. */
function clockWords({
  offsetUs,
  ppm,
  frozen,
}: Pick<Extract<TraceRecord, { kind: "clock" }>, "offsetUs" | "ppm" | "frozen">): string {
  const offset = `${offsetUs < 0 ? "-" : "+"}${ms(Math.abs(offsetUs))} ms`;
  const still = frozen === undefined ? "" : `, ${frozen === "both" ? "both stand" : `the ${frozen} stands`} still`;
  return ppm === 0 ? `${offset}${still}` : `${offset}, runs ${Math.abs(ppm)} ppm ${ppm < 0 ? "slow" : "fast"}${still}`;
}

/** The text of a record that spans all columns. */
export function lineOf(record: TraceRecord): string {
  switch (record.kind) {
    case "fault":
      return `${visible(record.id)} ${record.phase === "begin" ? `begins: ${visible(record.what)}` : "ends"}`;
    case "violation":
      return `${visible(record.check)} is violated: ${visible(record.sentence)}`;
    default:
      return "heal: all faults end";
  }
}
