/** Finds requests that the app refuses and that still write, such as a log-in with a wrong password, by spoiling requests that succeed. */

import type { Activity } from "../../../check/checkers/instruments.ts";
import { type Call, isRead, isRecord } from "../call.ts";
import type { TableRoles } from "../checks/table-roles.ts";
import type { RequestTemplate } from "../requests/builder.ts";
import type { Discovery, WorkingRequest } from "../requests/discovery.ts";
import { activityOf, type Trial } from "../requests/trials.ts";
import type { Experiment } from "../runner/runner.ts";

type Path = readonly string[];

const maxFieldsPerOperation = 4;
const excessiveAmount = 999_999;

/** The paths of the strings and numbers in the data. */
function pathsIn(value: unknown, path: Path): Path[] {
  if (isRecord(value)) return Object.entries(value).flatMap(([name, field]) => pathsIn(field, [...path, name]));
  return typeof value === "string" || typeof value === "number" ? [path] : [];
}

/** A wrong value of the same form, so that it passes validation. */
function spoiled(value: unknown, [name, ...rest]: Path): unknown {
  if (name !== undefined) return isRecord(value) && name in value ? { ...value, [name]: spoiled(value[name], rest) } : value;
  if (typeof value === "number") return excessiveAmount;
  // The value is not known before the run. Six digits pass for a code, and for most tokens.
  if (String(value).includes("{{")) return "000000";
  return String(value).replace(/[a-z\d](?=[^a-z\d]*$)/i, (last) => {
    const [one, other] = /\d/.test(last) ? "01" : /[a-z]/.test(last) ? "ab" : "AB";
    return last === one ? other! : one!;
  });
}

/** `isLogIn`: the request is taken from the user's own log-in, which has the right name and password. */
function refusedTemplate(template: RequestTemplate, path: Path | undefined, isLogIn = false): RequestTemplate {
  return {
    f: template.f,
    sources: template.sources,
    after: isLogIn ? [] : template.after,
    buildsOnOthers: template.buildsOnOthers === true,
    lookAt: () => [],
    make(context) {
      const { call, resources } = isLogIn ? context.use(template, 0) : template.make(context);
      const { grants: _, renews: __, ...own } = (path === undefined ? call : spoiled(call, path)) as Call;
      return { call: { ...own, expectsRefusal: true } as Call, resources: isLogIn ? [] : resources };
    },
  };
}

const committedBy = ({ steps, files }: Activity): string[] =>
  [
    ...new Set([
      ...steps.flatMap(({ commits, writes }) => (commits ? writes : [])),
      ...(files.writes.length > 0 ? ["files"] : []),
    ]),
  ].sort();

/** The refused requests of the operation `f` that write more than logs, one for each set of tables. */
export function* findRefusals(
  f: string,
  { known, refused, trials }: Discovery,
  tableRoles: TableRoles,
): Experiment<WorkingRequest[]> {
  const builder = trials.newBuilder();
  builder.logIn(trials.user);
  const logIn = builder.all.findLast(({ template }) => template.f === f);
  const working = known.find(({ template }) => template.f === f)?.template;
  const sample = logIn ?? (working && builder.send(working, trials.user));
  // Names only decide which fields are tried first.
  const rankOf = (path: Path): number => Number(!/pass|pin|code|otp|token|secret|answer/i.test(path.at(-1)!));
  const paths =
    sample === undefined || isRead(sample.call) ? [] : pathsIn({ body: sample.call.body, form: sample.call.form }, []);
  const templates = [
    ...refused.filter((template) => template.f === f).map((template) => refusedTemplate(template, undefined)),
    ...paths
      .sort((a, b) => rankOf(a) - rankOf(b))
      .slice(0, maxFieldsPerOperation)
      .map((path) => refusedTemplate(sample!.template, path, logIn !== undefined)),
  ];
  // A log-in form refuses with a redirect or with 200, so any response to a spoiled log-in counts.
  const isRefusal = ({ response, succeeded }: Trial): boolean =>
    response !== undefined && response.status < 500 && (!succeeded || logIn?.call.renews === true);
  const found = new Map<string, WorkingRequest>();
  for (const template of templates) {
    const trial = yield* trials.attempt(template);
    const activity = activityOf(trial);
    const tables = committedBy(activity)
      .filter((table) => tableRoles[table] !== "log")
      .join();
    if (isRefusal(trial) && tables !== "" && !found.has(tables)) found.set(tables, { template, activity, limit: undefined });
  }
  return [...found.values()];
}
