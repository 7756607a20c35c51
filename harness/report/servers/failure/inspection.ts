/** The commands that end a story: they replay the failure with a debugger or a shell, or save its disks or packets. */

import { causeFor } from "../../cause/index.ts";
import type { Stop } from "../../cause/model.ts";
import { type ReportedRun, replayOf } from "../../reported-run.ts";
import { noPaint, type Paint, type Setting } from "../../reporter.ts";
import { argument } from "../../words/names.ts";
import { ms, visible } from "../../words/text.ts";
import { fileWidth, wrapped } from "../../words/wrap.ts";

export interface InspectionCommand {
  /** "debug n1 just before it responded to c1" */
  readonly what: string;
  readonly command: string;
}

/** Empty unless the failure has Linux servers or containers. */
export function inspectionCommands(reported: ReportedRun, setting: Setting): InspectionCommand[] {
  const inspection = causeFor(reported, setting)?.inspection;
  if (inspection === undefined) return [];
  const { stop, disks } = inspection;
  const replay = replayOf(reported, setting.out);
  const until = (atUs: number): string => `${replay} --until ${ms(atUs)}ms`;
  const commands: InspectionCommand[] = [];
  if (stop !== undefined) {
    const { atUs, when } = stop;
    const node = targetOf(stop);
    commands.push({ what: `debug ${visible(node)} ${when}`, command: `${until(atUs)} --gdb ${argument(node)}` });
    commands.push({ what: "open a shell on it", command: `${until(atUs)} --exec ${argument(node)}` });
  }
  if (disks !== undefined) {
    const what = disks.when === undefined ? "save the disks" : `save the disks ${disks.when}`;
    commands.push({ what, command: `${until(disks.atUs)} --save-disks disks/` });
  }
  commands.push({ what: "capture the packets", command: `${replay} --pcap run.pcapng` });
  return commands;
}

/** An empty line, a sentence, and the commands in its order, each on a line that can be pasted. */
export function inspectionLines(reported: ReportedRun, setting: Setting, width = fileWidth, paint: Paint = noPaint): string[] {
  const commands = inspectionCommands(reported, setting);
  if (commands.length === 0) return [];
  const purposes = commands.map(({ what }) => what);
  const sentence = `To ${[purposes.slice(0, -1).join(", "), purposes.at(-1)].filter(Boolean).join(", or ")}:`;
  return ["", ...wrapped(sentence, "", "", width), ...commands.map(({ command }) => `  ${paint("cyan", command)}`)];
}

/** One line in the place of those commands, or none. It continues the command that replays the failure. */
export function inspectionHint(reported: ReportedRun, setting: Setting): string[] {
  const inspection = causeFor(reported, setting)?.inspection;
  if (inspection === undefined) return [];
  const { stop } = inspection;
  if (stop === undefined) return ["story.txt has commands that save the disks and packets"];
  return [`add --until ${ms(stop.atUs)}ms --exec ${argument(targetOf(stop))} for a shell; story.txt has more`];
}

function targetOf({ node, container }: Stop): string {
  return container === undefined ? node : `${node}/${container}`;
}
