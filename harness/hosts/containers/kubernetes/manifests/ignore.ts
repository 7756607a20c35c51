/** Applies the setting `ignore` to objects as they are written. */

import { type Fields, freeMaps, isFields, type Path } from "./documents.ts";
import { workloadKinds } from "./schema.ts";

/** Calls `visit` for each field, outermost first. `names`: its path without indexes. */
export function forEachField(
  value: unknown,
  visit: (owner: Fields, names: readonly string[]) => void,
  above: readonly string[] = [],
): void {
  if (Array.isArray(value)) for (const item of value) forEachField(item, visit, above);
  if (!isFields(value)) return;
  for (const name of Object.keys(value)) {
    visit(value, [...above, name]);
    if (!freeMaps.includes(name) && name !== "metadata") forEachField(value[name], visit, [...above, name]);
  }
}

const isWorkload = ({ kind }: Fields): boolean => [...workloadKinds, "DaemonSet"].some((one) => one === kind);
const nameOf = ({ metadata }: Fields): unknown => Object(metadata).name;

function containerListsOf({ kind, spec }: Fields): unknown[][] {
  const { containers, initContainers } = Object(kind === "Pod" ? spec : Object(Object(spec).template).spec);
  return [containers, initContainers].filter(Array.isArray);
}

export class IgnoreList {
  /** The entries that have matched something. */
  readonly used = new Set<string>();
  private readonly entries: readonly string[];
  /** Those that name no workload and no container. */
  private readonly fields: readonly string[];
  /** Such an entry does not apply where the field is supported: `fsGroup` in a container's security context, but not in the pod's. */
  private readonly unsupportedFields = new Set<string>();

  constructor(entries: readonly string[], objects: readonly Fields[]) {
    this.entries = entries;
    const names = objects.filter(isWorkload).flatMap((one) => [
      nameOf(one),
      ...containerListsOf(one)
        .flat()
        .map((container) => Object(container).name),
    ]);
    this.fields = entries.filter((entry) => !names.includes(entry));
  }

  get unused(): string[] {
    return this.entries.filter((entry) => !this.used.has(entry));
  }

  hasObject(object: Fields): boolean {
    const [kind, name] = [object["kind"], nameOf(object)];
    return this.match([kind, typeof name === "string" && `${kind}/${name}`, isWorkload(object) && name]);
  }

  hasContainer(name: unknown): boolean {
    return typeof name === "string" && this.match([name, `Container/${name}`]);
  }

  /** An ignored container stays as an empty one, so that the others keep their paths. */
  emptyContainers(object: Fields): void {
    for (const containers of containerListsOf(object)) {
      for (const [i, { name }] of containers.map(Object).entries()) {
        if (this.hasContainer(name)) containers[i] = { name, image: "ignored" };
      }
    }
  }

  /** For a field that would be refused. */
  hasUnsupported(path: Path): boolean {
    const matches = this.fieldsAt(path.filter((step) => typeof step === "string"));
    for (const entry of matches) this.unsupportedFields.add(entry);
    return this.match(matches);
  }

  /** Call it after `hasUnsupported` has seen the fields of all objects. */
  removeSupported(object: Fields): void {
    forEachField(object, (owner, names) => {
      if (this.match(this.fieldsAt(names).filter((entry) => !this.unsupportedFields.has(entry)))) delete owner[names.at(-1)!];
    });
  }

  private fieldsAt(names: readonly string[]): string[] {
    return this.fields.filter((field) => `.${names.join(".")}`.endsWith(`.${field}`));
  }

  private match(candidates: readonly unknown[]): boolean {
    const found = this.entries.filter((entry) => candidates.includes(entry));
    for (const entry of found) this.used.add(entry);
    return found.length > 0;
  }
}
