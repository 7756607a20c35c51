/** What an upgrade between two versions of an app involves on real processes, and which combinations are refused. */

import type { VersionComparison } from "../../../worlds/world.ts";
import { readMigrations } from "../../simulated-databases/postgres/migrations.ts";
import { comparisonOf, type PendingMigration, pendingMigration } from "../../simulated-databases/upgrades/pending.ts";
import type { AppFiles } from "../orders.ts";
import type { RoleOutline } from "../outline.ts";

/** What is compared of a role. `kind` is "entry", "command", "go", "executable" or the name of its service. */
export interface RoleShape {
  readonly kind: string;
  readonly ports: unknown;
  readonly sql: readonly string[];
  readonly hasSetup: boolean;
}

export interface LiveRelease extends Pick<AppFiles, "from"> {
  readonly name: string;
  readonly shapes: Readonly<Record<string, RoleShape>>;
}

const programKinds = ["go", "executable", "command", "entry"] as const;

export function shapeOf(role: RoleOutline): RoleShape {
  const { service, ports, options, setup } = role;
  const kind = service ?? programKinds.find((one) => role[one] !== undefined)!;
  return { kind, ports, sql: options?.sql ?? [], hasSetup: (options?.setup ?? setup) !== undefined };
}

const isProgram = ({ kind }: RoleShape): boolean => programKinds.some((one) => one === kind);

/** What a real setup reads is unknown, so it always runs again. */
export function liveMigrationOf(role: string, old: LiveRelease, current: LiveRelease): PendingMigration | string {
  const scriptsOf = ({ name, from, shapes }: LiveRelease) =>
    shapes[role]!.kind === "postgres" ? readMigrations(shapes[role]!.sql, { app: name, role, from }).scripts : [];
  return pendingMigration(
    { scripts: scriptsOf(old) },
    { scripts: scriptsOf(current), setup: current.shapes[role]!.hasSetup ? "new" : undefined },
  );
}

export function compareLive(old: LiveRelease, current: LiveRelease, workload: string): VersionComparison | string {
  if (workload === "api")
    return "the workload api tests upgrades only in the simulation; write `operate` and choose another workload";
  const roles = Object.entries(current.shapes);
  for (const [role, shape] of roles) {
    const before = old.shapes[role]!;
    if (before.kind !== shape.kind || JSON.stringify(before.ports) !== JSON.stringify(shape.ports))
      return `the role ${role} is another kind of server or has other ports in the old version; make them the same`;
    // The setup of an executable makes only the first disk, as in the simulation.
    if (isProgram(shape) && shape.kind !== "executable" && (shape.hasSetup || before.hasSetup))
      return `the role ${role} has a \`setup\`, which an upgrade runs only in the simulation; run without --live`;
    if (shape.kind !== "postgres" && shape.sql.length > 0 && old !== current)
      return `an upgrade applies the files under \`sql\` only to postgres(); migrate ${role} with \`setup\``;
  }
  const services = roles.filter(([, shape]) => !isProgram(shape));
  const databases = services.filter(([, { kind, hasSetup }]) => kind === "postgres" || hasSetup);
  return comparisonOf(
    services.map(([role]) => role),
    new Map(databases.map(([role]) => [role, liveMigrationOf(role, old, current)])),
  );
}
