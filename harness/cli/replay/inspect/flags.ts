/** The options of `replay` that look inside a run of Linux servers. */

import { Option } from "commander";
import { UsageError } from "../../usage.ts";

export interface InspectFlags {
  /** The folder of the reports. */
  readonly out: string;
  readonly until?: string;
  readonly exec?: string;
  readonly gdb?: string;
  readonly saveDisks?: string;
  readonly pcap?: string;
  /** The arguments after the scenario. */
  readonly argv?: readonly string[];
}

/** The options that make a report or another kind of run. */
const others = ["live", "runs", "inspectBrk", "timeline", "logLevel", "save", "explain", "futures"];

export function inspectOptions(): Option[] {
  const options = [
    new Option("--exec <node>", "with --until: run a command or a shell at that moment, on node[/container]"),
    new Option(
      "--gdb <node>",
      "let GDB debug a node from that moment or from its start, as node[/container][/program][:port]",
    ).conflicts("exec"),
    new Option(
      "--save-disks <folder>",
      "with --until: save the files that each node has changed, unmasked, in a new or empty folder",
    ),
    new Option("--pcap <file>", "write the TCP and UDP traffic, unmasked, as pcapng for Wireshark"),
  ];
  return options.map((option) => option.conflicts(others));
}

/** The first of these options that is given, such as "--exec". @throws UsageError if they do not fit together */
export function inspectingFlagOf(flags: InspectFlags): string | undefined {
  const { argv = [], exec, until } = flags;
  if (argv.length > 0 && exec === undefined)
    throw new UsageError(
      `expected one scenario, found ${argv[0]} as well; quote names that contain spaces, or add --exec <node> to run a command`,
      "command-line",
    );
  if (exec !== undefined && until === undefined) throw needsMoment("--exec");
  if (flags.saveDisks !== undefined && until === undefined) throw needsMoment("--save-disks");
  return inspectOptions().find((option) => Reflect.get(flags, option.attributeName()) !== undefined)?.long;
}

function needsMoment(flag: string): UsageError {
  return new UsageError(
    `${flag}: expected --until <moment> as well, found none; add a time of the story, such as --until 812ms`,
    "until",
  );
}

export function needsLinuxServers(file: string, flag: string): UsageError {
  return new UsageError(
    `${file}: ${flag} expected a simulated app with executables or containers, found none; use --until with --inspect-brk instead`,
    "selection",
  );
}
