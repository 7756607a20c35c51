/** replay --pcap: writes the TCP and UDP traffic of a run for Wireshark. */

import type { OpenRun } from "../../../hosts/apps/open-run.ts";
import { localDatagrams } from "../../../hosts/machine/network/udp.ts";
import { countOf } from "../../../text/count.ts";
import { visible } from "../../../text/data.ts";
import { formatUs } from "../../../text/units.ts";
import { complain } from "../../terminal.ts";
import { Capture, type LocalDatagram } from "./packets/capture.ts";
import { checkCaptureFile, writeCaptureFile } from "./packets/capture-file.ts";
import { udpPacket } from "./packets/ip.ts";
import type { Tool } from "./tool.ts";

/** Its message goes to standard error, since standard output belongs to --exec. @throws UsageError if the file must not be written */
export function pcapTool(path: string): Tool {
  checkCaptureFile(path);
  const local: LocalDatagram[] = [];
  let isWritten = false;
  function begin({ cluster }: OpenRun): void {
    localDatagrams.observer = (from, to, bytes) =>
      local.push({ after: cluster.trace.length, atUs: cluster.nowUs, packet: udpPacket(from, to, bytes) });
  }
  function close(): void {
    localDatagrams.observer = undefined;
  }
  function write({ cluster, machines }: OpenRun, atUs: number): void {
    if (isWritten) return;
    isWritten = true;
    close();
    // Every machine knows all addresses.
    const [machine] = machines.values();
    const capture = new Capture(cluster.trace, (node) => machine!.address(node), local);
    writeCaptureFile(path, capture.blocks());
    const what = `${countOf(capture.packets, "packet")} up to ${formatUs(atUs)}`;
    complain(`wrote ${what} to ${visible(path)}; the data is not masked, so it may hold secrets`);
  }
  return { begin, atMoment: write, atEnd: (run) => write(run, run.cluster.nowUs), close };
}
