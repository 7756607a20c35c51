/** One container, as any platform describes it: its image, its files, and how its first process starts. */

import type { NodeId } from "../../../protocol.ts";
import type { ListedImage } from "../../images/archive.ts";
import type { FileTree } from "../../images/file-tree.ts";
import type { Container, MountPoint } from "../../syscalls/container.ts";

export interface Startup
  extends Pick<Container, "hostname" | "credentials" | "hasInit" | "stopSignal" | "hasInput" | "openFiles"> {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly directory: string;
}

/** Its `target` has no links. */
export interface Mount extends MountPoint {
  /** Set for a plain folder inside one of its mounts, which another container mounts by itself. */
  readonly isImplied?: true;
  readonly isVolume?: boolean;
  /** For a folder that containers on other nodes may mount too: the name of a volume, or a real path. */
  readonly source?: string | undefined;
  /** Set if they do: the node that has its first contents, and where. Without `isOnDisk`, it is on no node's disk. */
  home?: { readonly node: NodeId; readonly path: string; readonly isOnDisk: boolean };
  /** The other servers that may write to it. */
  rivals?: readonly NodeId[];
}

export interface ContainerSpec {
  readonly name: string;
  readonly image: ListedImage;
  /** The image, with the files that the platform mounts into it. */
  readonly tree: FileTree;
  readonly startup: Startup;
  readonly mounts: Mount[];
  readonly hasReadOnlyRoot: boolean;
}
