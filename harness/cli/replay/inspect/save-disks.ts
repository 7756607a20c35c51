/** replay --until --save-disks: writes what each node has changed on its disk. */

import { join } from "node:path";
import type { OpenRun } from "../../../hosts/apps/open-run.ts";
import type { NodeId } from "../../../protocol.ts";
import { countOf } from "../../../text/count.ts";
import { visible } from "../../../text/data.ts";
import { formatUs } from "../../../text/units.ts";
import { complain } from "../../terminal.ts";
import { DiskChanges } from "./disks/changes.ts";
import { OutputFolder } from "./disks/folder.ts";
import { manifestName, manifestOf, type SavedNode, unsyncedFilesOf, unsyncedNamesOf } from "./disks/manifest.ts";
import type { Tool } from "./tool.ts";

function summaryOf(node: SavedNode): string {
  const { files, notSaved } = node.written;
  const unsynced = `${countOf(unsyncedFilesOf(node).size, "file")} and ${countOf(unsyncedNamesOf(node).length, "name")} unsynced`;
  const omitted = notSaved.size === 0 ? [] : [`${countOf(notSaved.size, "path")} not saved`];
  return [`${countOf(files, "file")} saved`, node.hasPower ? unsynced : "power is off", ...omitted].join("; ");
}

/** Its messages go to standard error, since standard output belongs to --exec. @throws UsageError unless the folder is new or empty */
export function saveDisksTool(path: string): Tool {
  const folder = new OutputFolder(path);
  return {
    atMoment({ cluster, machines, containers }: OpenRun, atUs: number): void {
      folder.create();
      const nodes = new Map<NodeId, SavedNode>();
      for (const [id, { files }] of machines) {
        const { contents, unsynced, hasPower } = cluster.diskOf(id);
        const changes = new DiskChanges(files, contents, hasPower, containers?.foreignMountsOf?.(id));
        nodes.set(id, { hasPower, changes, unsynced, written: folder.writeTree(id, changes.root) });
      }
      const manifest = manifestName([...nodes.keys()]);
      folder.writeText(manifest, manifestOf(atUs, nodes));
      complain(`saved the disks at ${formatUs(atUs)} in ${visible(path)}; the data is not masked, so it may hold secrets`);
      for (const [id, node] of nodes) complain(`  ${id}: ${summaryOf(node)}`);
      complain(`${visible(join(path, manifest))} has the details`);
    },
  };
}
