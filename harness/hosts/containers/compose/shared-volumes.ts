/**
 * Decides where a folder lives that several containers mount. If only one server writes to it, besides jobs and test clients, it is on that
 * server's disk, so that its power cuts and disk faults apply. Any other is on a disk of its own, which no fault reaches.
 */

import type { NodeId } from "../../../protocol.ts";
import { isWithin } from "../../common/paths.ts";
import { realFileOf } from "../../images/store.ts";
import type { Mount } from "../common/spec.ts";
import type { ServiceSpec } from "./spec.ts";

interface Use {
  readonly spec: ServiceSpec;
  readonly mount: Mount;
}

function usesOf(specs: readonly ServiceSpec[]): Use[] {
  return specs.flatMap((spec) => spec.mounts.flatMap((mount) => (mount.source === undefined ? [] : { spec, mount })));
}

/** A container that mounts ./data also sees what another writes to ./data/db. */
function addNestedMounts(specs: readonly ServiceSpec[]): void {
  const uses = usesOf(specs);
  for (const { spec, mount: outer } of uses) {
    for (const { spec: other, mount: inner } of uses) {
      if (other === spec || (inner.isReadOnly && outer.isReadOnly) || !isWithin(inner.source!, outer.source!)) continue;
      const target = outer.target + inner.source!.slice(outer.source!.length);
      if (spec.mounts.some((one) => one.target === target)) continue;
      spec.mounts.push({ ...outer, source: inner.source, target: spec.tree.ensureDirectory(target), isImplied: true });
    }
  }
}

function copyContents(from: Use, to: Use, path = ""): void {
  const { tree, image } = from.spec;
  const node = tree.get(from.mount.target + path)!;
  to.spec.tree.put(to.mount.target + path, { ...node, borrowed: realFileOf(image, node) });
  for (const name of tree.children(from.mount.target + path)?.keys() ?? []) copyContents(from, to, `${path}/${name}`);
}

/** Sets `home` of the mounts that are shared. */
export function placeSharedVolumes(specs: readonly ServiceSpec[], unharmed: readonly NodeId[]): void {
  addNestedMounts(specs);
  const all = usesOf(specs);
  for (const source of new Set(all.map(({ mount }) => mount.source))) {
    const uses = all.filter(({ mount }) => mount.source === source);
    if (uses.length === 1) continue;
    const writers = uses.filter(({ spec, mount }) => !mount.isReadOnly && !unharmed.includes(spec.node));
    const { spec: owner, mount: chosen } = writers[0] ?? uses[0]!;
    // A container may mount a volume again inside itself. Only the outer folder can hold the contents, since it has the inner mount point.
    const first = uses.find(({ spec, mount }) => spec === owner && isWithin(chosen.target, mount.target))!;
    // Docker fills an empty volume with what an image has at its mount point.
    const filled = [first, ...writers, ...uses].find(({ spec, mount }) => spec.tree.children(mount.target)?.size);
    if (filled !== undefined && filled !== first && first.mount.isVolume) copyContents(filled, first);
    const isOnDisk = writers.length > 0 && writers.every(({ spec }) => spec === first.spec);
    // Nothing can change a real folder that all mount read-only, so each keeps its copy.
    if (source!.startsWith("/") && uses.every(({ mount }) => mount.isReadOnly)) continue;
    for (const { spec, mount } of uses) {
      mount.home = { node: first.spec.node, path: first.mount.target, isOnDisk };
      mount.rivals = writers.flatMap((other) => (other.spec === spec ? [] : other.spec.node));
    }
  }
}
