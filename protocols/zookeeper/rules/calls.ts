/** What a server owes for each call: one transaction in the client's order, a true answer, and the event of a watch. */

import type { Invariant, NodeId, Receiving, Sending } from "../../../harness/protocol.ts";
import { isSame, Table } from "../../monitoring/index.ts";
import type { Answer, ClientPing, Connected, ConnectionId, Notify, Op, Result } from "../client-messages.ts";
import type { DeliveredFact, Proposal, Revalidate, Validated } from "../messages.ts";
import { childrenOf, type Path, prepare, type SessionId, type Tree, type Txn } from "../tree.ts";
import { noZxid, type Zxid } from "../zxid.ts";
import { type Tenure, withKnowledge } from "./knowledge.ts";

export const callsAreExecuted: Invariant = {
  name: "calls are executed in order",
  lemma: true,
  states:
    "The calls of a session are committed at most once and in their order, each as the transaction that the state before it calls for. A leader proposes nothing from a connection that it has replaced.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, states) => {
      const cxids = new Map<SessionId, number>();
      const asked = new Map<ConnectionId, SessionId>();
      /** The connection that a leader has confirmed last. */
      const confirmed = new Table<Tenure | undefined, Map<SessionId | undefined, ConnectionId>>(() => new Map());
      const confirm = (leader: NodeId, session: SessionId | undefined, connection: ConnectionId): void =>
        void confirmed.of(known.leading(leader)).set(session, connection);
      return {
        facts: {
          delivered({ zxid, txn }: DeliveredFact) {
            const origin = states.previous && known.origins.get(zxid);
            if (!origin) return;
            const { client, connection, cxid } = origin;
            const { session = 0, calls } = known.connections.get(connection) ?? {};
            const op = calls?.get(cxid);
            if (op === undefined || op.f === "getData" || op.f === "getChildren") return;
            const last = cxids.get(session) ?? 0;
            cxids.set(session, cxid);
            if (cxid <= last)
              fail(`call ${cxid} of ${client} was committed after its call ${last}.`, "out-of-order", { client, cxid, last });
            const due = prepare(states.previous!, session, op);
            if (!isSame(txn, due))
              fail(
                `call ${cxid} of ${client} was committed as ${JSON.stringify(txn)} instead of ${JSON.stringify(due)}.`,
                "other-transaction",
                { client, cxid, zxid },
              );
          },
        },
        receives: { REVALIDATE: ({ connection, session }: Revalidate) => void asked.set(connection, session) },
        messages: {
          VALIDATED({ connection, alive }: Validated, { from }: Sending) {
            if (alive) confirm(from, asked.get(connection), connection);
          },
          connected: ({ connection, session }: Connected, { from }: Sending) => confirm(from, session, connection),
          PROPOSAL({ entry: { origin } }: Proposal, { from: node }: Sending) {
            const [tenure, session] = [known.leading(node), origin && known.connections.get(origin.connection)?.session];
            if (!origin || !tenure || !session) return;
            const { client, connection, cxid } = origin;
            if ((confirmed.of(tenure).get(session) ?? connection) !== connection)
              fail(
                `${node} proposed call ${cxid} of ${client}, which came over a connection that it had replaced.`,
                "old-connection",
                { node, client, cxid },
              );
          },
        },
      };
    }),
};

/** Whether this is the result of a call in this state. `txn`: what was committed for the call. */
function isResultOf(op: Op, result: Result, state: Tree, txn: Txn | undefined): boolean {
  if (op.f === "getData") return isSame(result, { znode: state.znodes[op.path] ?? null });
  if (op.f === "getChildren")
    return "children" in result && isSame(result.children.toSorted(), childrenOf(state, op.path).toSorted());
  if (txn === undefined) return false;
  if (txn.f === "error") return isSame(result, { error: txn.error });
  return isSame(result, txn.f === "create" ? { path: txn.path } : {});
}

export const answersAreTrue: Invariant = {
  name: "answers are true",
  lemma: true,
  states:
    "A server answers only under an established leader and within an open session: a read from the state that it names, a change with the result of its committed transaction.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, states) => {
      /** By "connection cxid". */
      const committed = new Map<string, DeliveredFact>();
      return {
        facts: {
          delivered(fact: DeliveredFact) {
            const origin = states.previous && known.origins.get(fact.zxid);
            if (origin) committed.set(`${origin.connection} ${origin.cxid}`, fact);
          },
        },
        messages: {
          answer({ connection, cxid, zxid, result }: Answer, { from: node, to: client }: Sending) {
            const { session = 0, calls } = known.connections.get(connection) ?? {};
            const op = calls?.get(cxid);
            // A single server sends no proposals, so the origins of its transactions are unknown.
            if (op === undefined || known.servers.length === 1) return;
            const refuse = (code: string, how: string): void =>
              fail(`${node} answered ${client}'s ${op.f} ${how}.`, code, { node, client, cxid, zxid });
            const [state, own] = [states.at(zxid), committed.get(`${connection} ${cxid}`)];
            if (known.tenures.get(node)?.phase !== "serving") refuse("not-serving", "without an established leader");
            else if (state === undefined || zxid < (own?.zxid ?? noZxid))
              refuse("wrong-zxid", `with the zxid ${zxid}, which is not committed or older than the call`);
            else if (state.sessions[session] === undefined && !("error" in result))
              refuse("session-closed", `after the end of session ${session}`);
            else if (!isResultOf(op, result, state, own?.txn))
              refuse("wrong-result", `with ${JSON.stringify(result)}, which does not follow from the transactions up to ${zxid}`);
          },
        },
      };
    }),
};

export const watchesFire: Invariant = {
  name: "watches fire",
  lemma: true,
  states:
    "A server reports the change of every znode that a connected client watches, also of one that the client watched at another server. It repeats the event until the client has it.",
  monitor: (cluster, fail) =>
    withKnowledge(cluster, (known, states) => {
      /** `sent` and `heard` are numbers of events; `paths` holds the mzxid that the client knows. */
      const watchers = new Table<ConnectionId, { cxid: number; sent: number; heard: number; readonly paths: Map<Path, Zxid> }>(
        () => ({ cxid: 0, sent: 0, heard: 0, paths: new Map() }),
      );
      const tell = ({ connection, events }: Answer | Notify, { from: node, to: client }: Sending): void => {
        const watcher = watchers.of(connection);
        for (const { number, path } of events) if (number > watcher.sent) watcher.paths.delete(path);
        watcher.sent = Math.max(watcher.sent, events.at(-1)?.number ?? 0);
        if (events.length < watcher.sent - watcher.heard)
          fail(`${node} left out an event that ${client} has not acknowledged.`, "event-dropped", { node, client });
      };
      const fromClient = ({ connection, heard }: ClientPing, { from: client, to: node }: Receiving): void => {
        const watcher = watchers.of(connection);
        watcher.heard = Math.max(watcher.heard, heard);
        if (known.ifOpen(connection) === undefined) return;
        const { znodes } = states.of(node);
        for (const [path, mzxid] of watcher.paths)
          if ((znodes[path]?.mzxid ?? noZxid) !== mzxid)
            fail(`${path} has changed at ${node}, which has not told its watcher ${client}.`, "no-event", { node, client, path });
      };
      return {
        receives: { ping: fromClient, call: fromClient },
        messages: {
          connected({ attempt, connection }: Connected, { to }: Sending) {
            for (const { path, mzxid } of known.hellos.get(`${to} ${attempt}`)?.watches ?? [])
              watchers.of(connection).paths.set(path, mzxid);
          },
          notify: tell,
          answer(answer: Answer, sending: Sending) {
            const { connection, cxid, result } = answer;
            const watcher = watchers.of(connection);
            if (cxid <= watcher.cxid) return;
            watcher.cxid = cxid;
            tell(answer, sending);
            const op = known.connections.get(connection)?.calls.get(cxid);
            if (op?.f === "getData" && op.watch && "znode" in result) watcher.paths.set(op.path, result.znode?.mzxid ?? noZxid);
          },
        },
      };
    }),
};
