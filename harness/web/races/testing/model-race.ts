/** Races two requests against a model of an app, without running one. */

import { inSimulation, type RequestStep } from "../../../check/checkers/instruments.ts";
import type { Call } from "../call.ts";
import { severityOf } from "../checks/severity.ts";
import type { TableRoles } from "../checks/table-roles.ts";
import { GeneratedValues } from "../compare/generated-values.ts";
import type { AppRunner } from "../runner/runner.ts";
import type { Execution, RequestSequence } from "../runner/sequence.ts";
import type { PlannedRequest } from "../runner/session.ts";
import { Findings } from "../search/findings.ts";

export const step = (verb: string, reads: string[], writes: string[] = [], text = verb) =>
  ({
    kind: "sql",
    verb,
    text,
    reads,
    writes,
    commits: writes.length > 0,
    appends: verb === "INSERT" ? "always" : undefined,
  }) as unknown as RequestStep;

type Tables = Record<string, Record<string, unknown>[]>;
export interface Model {
  tables: Tables;
  calls: Call[];
  steps: RequestStep[];
  check(tables: Tables, call: Call): number | undefined;
  /** `read`: the tables as the request has read them. */
  write(tables: Tables, call: Call, read: Tables): unknown;
  /** The steps of a request that has passed the check, if they depend on what the tables hold when it writes. */
  stepsIn?(tables: Tables, read: Tables): RequestStep[];
  /** The cookie that a request sets after it has written. */
  cookieIn?(tables: Tables): string;
}

function snapshotOf(state: Tables) {
  const rows = Object.entries(state).map(([name, all]) => [
    name,
    { kind: "sql", key: all.some((row) => "id" in row) ? "id" : undefined, rows: all.map((row) => JSON.stringify(row)) },
  ]);
  return { clockMs: 0, tables: Object.fromEntries(rows), omitted: {}, hasDatabase: true, can: inSimulation };
}

/**
 * Races two requests against a model of an app. `check` reads the tables and returns a status to refuse with; `write` changes them. In
 * the overlap both pass the check before either writes.
 */
export function attempt(
  { tables, calls, steps, check, write, stepsIn, cookieIn }: Model,
  allow: string[],
  tableRoles: TableRoles,
  can = inSimulation,
  judgesByEffect = false,
) {
  const execute = ({ actions }: RequestSequence) => {
    const state = structuredClone(tables);
    const attempts = new Map();
    const activities = new Map();
    for (const [i, action] of actions.entries()) {
      const group = "group" in action ? action.group : [action as PlannedRequest];
      const refusals = group.map(({ call }) => check(state, call));
      const start = structuredClone(state);
      for (const [nth, { id, call }] of group.entries()) {
        const isAccepted = refusals[nth] === undefined;
        const own = isAccepted ? (stepsIn?.(state, start) ?? steps) : steps.slice(0, 1);
        if (isAccepted) write(state, call, start);
        const output = { status: refusals[nth] ?? 200, ...(isAccepted && cookieIn && { cookies: [cookieIn(state)] }) };
        const times = { invokedAtUs: 10 * i, returnedAtUs: 10 * i + 5 };
        attempts.set(id, { id, input: call, outcome: "ok", output, ...times });
        activities.set(id, { steps: own, files: { reads: [], writes: [] } });
      }
    }
    const snapshot = snapshotOf(state);
    const ending = { state: snapshot, stateAfterReads: snapshot, tookMs: 1, restarts: [], firstFaultUs: Infinity };
    return { attempts, activities, stateBeforeLastAction: snapshotOf(tables), ...ending } as Execution;
  };
  const runner = { settings: { allow }, can, rewinds: true } as AppRunner;
  const findings = new Findings(runner, new GeneratedValues(), { tableRoles, judgesByEffect });
  const plan = calls.map((call, i) => ({
    id: `o${i + 1}`,
    client: `c${i + 1}`,
    atUs: 0,
    op: { ...call, group: 1, preempt: [] },
  }));
  const experiment = findings.attempt(plan, findings.newChecker());
  let next = experiment.next();
  while (!next.done) next = experiment.next(execute((next.value as { sequence: RequestSequence }).sequence));
  return { result: next.value, findings };
}

/** An attempt that has a finding. */
export function race(model: Model, allow: string[] = [], tableRoles: TableRoles = { audit: "log" }) {
  const { result, findings } = attempt(model, allow, tableRoles);
  const [finding] = [...findings.all, ...findings.accepted];
  return { severity: severityOf(finding!.impact, tableRoles), status: result.status, findings };
}

/** Two requests archive one post. `log`: a table to which each appends a row. */
export const archive = (log?: string): Model => ({
  tables: { posts: [{ id: 1, archived: false }], audit: [], payments: [] },
  calls: [0, 1].map(() => ({ f: "POST /posts/{id}/archive", url: "/posts/1/archive" })),
  steps: [step("SELECT", ["posts"]), step("UPDATE", [], ["posts"]), ...(log ? [step("INSERT", [], [log])] : [])],
  check: ({ posts }) => (posts![0]!["archived"] ? 404 : undefined),
  write(state) {
    state["posts"]![0]!["archived"] = true;
    state[log ?? ""]?.push({ post: 1 });
  },
});

/** Two users claim one seat. */
export const claim: Model = {
  tables: { seats: [{ id: 1, owner: null }] },
  calls: ["ann", "bob"].map((name) => ({ f: "POST /seats/{id}", url: "/seats/1", body: { name } })),
  steps: [step("SELECT", ["seats"]), step("UPDATE", [], ["seats"])],
  check: ({ seats }) => (seats![0]!["owner"] === null ? undefined : 400),
  write: ({ seats }, { body }) => Object.assign(seats![0]!, { owner: body }),
};

/** Two requests change a number that still has the value `from`. */
export const change = (from: number, to: number, body = {}): Model => ({
  tables: { cards: [{ id: 7, value: from }] },
  calls: [0, 1].map(() => ({ f: "POST /cards/{id}", url: "/cards/7", body })),
  steps: [step("SELECT", ["cards"]), step("UPDATE", [], ["cards"])],
  check: ({ cards }) => (cards![0]!["value"] === from ? undefined : 422),
  write: ({ cards }) => Object.assign(cards![0]!, { value: to }),
});

/** Two equal requests change the state of an order, and each that sees a change appends `row`. `refusal`: the status of one that sees none. */
export const transition = (row: Record<string, unknown>, body?: Record<string, unknown>, refusal?: number): Model => ({
  tables: { orders: [{ id: 7, state: "open", total: 40 }], entries: [] },
  calls: [0, 1].map(() => ({ f: "POST /orders/{id}", url: "/orders/7", ...(body && { body }) })),
  steps: [step("SELECT", ["orders"]), step("UPDATE", [], ["orders"]), step("INSERT", [], ["entries"])],
  check: ({ orders }) => (orders![0]!["state"] === "open" ? undefined : refusal),
  write({ orders, entries }, _, read) {
    if (read["orders"]![0]!["state"] === "open") entries!.push({ order: 7, ...row });
    orders![0]!["state"] = "done";
  },
});

/** Two requests present one invitation, and each gets a session. `isLocked`: only the first deletes the invitation. */
export const invitation = (isLocked: boolean, body: Record<string, unknown> = { password: "secret" }): Model => {
  const [read, login] = [step("SELECT", ["invitations"]), [step("SELECT", ["logins"]), step("INSERT", [], ["logins"])]];
  return {
    tables: { invitations: [{ id: 1, code: "abc" }], logins: [] },
    calls: [0, 1].map(() => ({ f: "POST /invitations/{code}", url: "/invitations/abc", body })),
    steps: [read],
    stepsIn: ({ invitations }) => [
      read,
      ...(isLocked && invitations!.length === 0 ? [] : [step("DELETE", [], ["invitations"])]),
      ...login,
    ],
    check: ({ invitations }) => (invitations!.length === 0 ? 404 : undefined),
    write: ({ invitations, logins }) => [invitations!.pop(), logins!.push({ token: `k${logins!.length}x`, user: "ann" })],
    cookieIn: ({ logins }) => `sid=${logins!.at(-1)!["token"]}; Path=/`,
  };
};

/** Two requests each add a comment. Before that they insert a row for their client, or set `column` in the one that they find. */
export const visit = (column: string): Model => ({
  tables: { clients: [], comments: [] },
  calls: [0, 1].map(() => ({ f: "POST /comments", url: "/comments" })),
  steps: [],
  stepsIn: (_, { clients }) => [
    step("SELECT", ["clients"]),
    clients!.length === 0 ? step("INSERT", [], ["clients"]) : { ...step("UPDATE", [], ["clients"]), assigns: [column] },
    step("INSERT", [], ["comments"]),
  ],
  check: () => undefined,
  write({ clients, comments }, _, read) {
    if (read["clients"]!.length === 0) clients!.push({ plan: "free", at: "2026-01-01T10:00:00.000Z" });
    comments!.push({});
  },
});
