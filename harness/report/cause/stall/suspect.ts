/** Decides which node a stall is about: the one that is behind or silent. */

import type { RecordedOperation } from "../../../run/run.ts";
import type { acceptanceFacts } from "../../../sim/model/membership.ts";
import { endOf } from "../../servers/cause/linux/focus.ts";
import { servicesIn } from "../../servers/words/containers.ts";
import { messageName } from "../../words/messages.ts";
import { ms, valuesOf, visible } from "../../words/text.ts";
import { mentionedValues } from "../relevance.ts";
import type { Activity } from "./activity.ts";
import { times } from "./messages.ts";
import type { MessagesWithoutResponse } from "./missing-responses.ts";

const confirmations: typeof acceptanceFacts = { add: "server-added", remove: "server-removed" };

export interface Suspect {
  readonly node: string;
  /** What is wrong with it, to follow its name: "is behind". */
  readonly finding: string;
}

/** `operations`: those that the violation names. Undefined if no node stands out. */
export function findSuspect(
  activity: Activity,
  withoutResponse: ReadonlyMap<string, readonly MessagesWithoutResponse[]>,
  operations: readonly RecordedOperation[],
): Suspect | undefined {
  const { violation } = activity.run;
  if (violation!.check === "liveness")
    return activity.run.story !== "servers" ? findSilent(activity, withoutResponse) : askedServer(activity, operations);
  if (violation!.family !== "invariant" && agree(activity, operations)) return undefined;
  const node = violation!.family === "invariant" ? namedServer(activity) : staleReplica(activity, operations);
  const lacksUpdates = violation!.family === "invariant" || ["lost", "too-low"].includes(violation!.code ?? "");
  return node === undefined ? undefined : { node, finding: lacksUpdates ? "is behind" : "has diverged" };
}

/** The data of Linux servers is opaque, so it is not known which of it needs a response, unless a client waits for that. */
function askedServer({ run: { trace, history }, down }: Activity, [open]: readonly RecordedOperation[]): Suspect | undefined {
  const sends = trace.filter((record) => record.kind === "send");
  const data = sends.filter(({ tcp = "data" }) => tcp === "data");
  const requests = sends.filter(({ node, tcp = "data" }) => node === open?.client && (tcp === "data" || tcp === "connect"));
  // The last operation may have only just begun, on a server that works.
  const ended = history.findLast((one) => one.client === open?.client && Number.isFinite(endOf(one)));
  const failed = ended?.outcome === "ok" ? undefined : ended;
  const ofFailure = requests.filter(({ atUs }) => failed !== undefined && failed.invokedAtUs <= atUs && atUs < endOf(failed));
  // The read of one replica may also use the primary, to see how far that replica has got.
  const request = ofFailure.findLast(({ to }) => to === failed?.input["replica"]) ?? ofFailure.at(-1) ?? requests.at(-1);
  if (request === undefined || down.has(request.to)) return undefined;
  const { node: client, to: node } = request;
  const response = data.findLast((record) => record.node === node && record.to === client);
  const service = servicesIn(trace).get(node);
  if (service !== undefined) {
    const passed = response === undefined ? "has passed no data on" : `last passed data on at ${ms(response.atUs)} ms`;
    return { node, finding: `stands for the Service ${visible(service)}, through which ${client} goes, and ${passed}` };
  }
  if (response === undefined) return { node, finding: `has sent no data to ${client}` };
  const when = node === requests.at(-1)!.to ? "last" : "in its last failed operation";
  return { node, finding: `is the server that ${client} asked ${when}, and last sent data to it at ${ms(response.atUs)} ms` };
}

/** Whether every replica returned the same as the last reads that the violation names. An update is then lost everywhere. */
function agree({ run: { history } }: Activity, operations: readonly RecordedOperation[]): boolean {
  const isLastRead = ({ input, outcome }: RecordedOperation): boolean => input["replica"] !== undefined && outcome === "ok";
  const keys = operations.filter(isLastRead).map(({ input }) => input["key"]);
  const states = history
    .filter((read) => isLastRead(read) && keys.includes(read.input["key"]))
    .map(({ output }) => JSON.stringify(Array.isArray(output) ? output.map((one) => JSON.stringify(one)).sort() : output));
  return new Set(states).size === 1;
}

/** The server that an overdue invariant names first. */
function namedServer({ run, servers }: Activity): string | undefined {
  return [...valuesOf([run.violation!.data?.["node"]]), ...mentionedValues(run)].find((word) => servers.includes(word));
}

/** Of the replicas whose last reads the violation names, the one that returned the least. */
function staleReplica({ run: { trace }, servers }: Activity, operations: readonly RecordedOperation[]): string | undefined {
  const size = ({ output }: RecordedOperation): number => (typeof output === "number" ? output : valuesOf([output]).size);
  const finalReads = operations.filter(({ input }) => input["replica"] !== undefined);
  const [read] = finalReads.length > 0 ? finalReads.toSorted((a, b) => size(a) - size(b)) : operations.slice(-1);
  const end = trace.find((record) => record.kind === "return" && record.op === read?.id);
  const response = trace[(end?.cause ?? 0) - 1];
  return [response?.kind === "deliver" ? response.from : undefined, read?.input["replica"]].find((node): node is string =>
    servers.includes(node as string),
  );
}

/**
 * Clients wait for a node that may itself wait for another. So a node that sends nothing any more is the first suspect, then one that has
 * stopped responding to its peers, and only then one that holds the requests of clients.
 */
function findSilent(
  activity: Activity,
  withoutResponse: ReadonlyMap<string, readonly MessagesWithoutResponse[]>,
): Suspect | undefined {
  const { servers, down, records, calmUs, clients } = activity;
  const lastConfirmed = (name: string, node: string): number =>
    records.findLastIndex((record) => record.kind === "fact" && record.name === name && Object(record.data).server === node);
  const isRemoved = (node: string): boolean => lastConfirmed(confirmations.remove, node) > lastConfirmed(confirmations.add, node);
  const candidates = servers.flatMap((node) => {
    // A removed server is right to ignore its former peers.
    if (down.has(node) || isRemoved(node)) return [];
    const lastSend = records.findLast((record) => record.kind === "send" && record.node === node);
    const lastToPeer = records.findLast((record) => record.kind === "send" && record.node === node && !clients.has(record.to));
    return (withoutResponse.get(node) ?? []).flatMap(({ deliveries, precedent }) => {
      const [first, last] = [deliveries[0]!, deliveries.at(-1)!];
      const isFromClient = clients.has(last.from);
      const isSilent = (lastSend?.n ?? 0) < first.n;
      const isSilentToPeers = !isFromClient && (lastToPeer?.n ?? 0) < first.n && last.atUs >= calmUs;
      if (precedent === undefined && !isFromClient && !isSilentToPeers) return [];
      const weight = (last.atUs >= calmUs ? 4 : 0) + (isFromClient ? 0 : 2) + (isSilent || isSilentToPeers ? 1 : 0);
      const what = `${messageName(last)} from ${last.from}`;
      const received = `it received ${what} ${times(deliveries.length)}`;
      const finding =
        isSilent && lastSend !== undefined && lastSend.atUs < calmUs
          ? `has sent nothing since ${ms(lastSend.atUs)} ms, although ${received}`
          : `has not responded to ${what} since ${ms(first.atUs)} ms`;
      return [{ node, finding, weight }];
    });
  });
  return candidates.sort((a, b) => b.weight - a.weight)[0];
}
