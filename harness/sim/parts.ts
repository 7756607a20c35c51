/** Creates the parts of a simulated cluster, and connects them with each other. */

import type { Node, NodeId, Tolerance } from "../protocol.ts";
import { DefaultClient } from "./clients/default-client.ts";
import { LocalClient } from "./clients/local-client.ts";
import { Operations } from "./clients/operations.ts";
import { Effects } from "./contract/effects.ts";
import type { CurrentRoots } from "./core/chance.ts";
import { EventLoop } from "./core/loop.ts";
import { MembershipLimits } from "./membership/limits.ts";
import { Operator } from "./membership/operator.ts";
import { defaultBudgets } from "./model/budgets.ts";
import { Mutator } from "./mutation/mutator.ts";
import { defaultStreamTimeoutUs } from "./network/streams.ts";
import { Transport } from "./network/transport.ts";
import { ActiveHandler } from "./node/active-handler.ts";
import { defaultEpochMs } from "./node/clock.ts";
import { ClockFaults } from "./node/clock-faults.ts";
import { NodeContext } from "./node/context.ts";
import { Crashes } from "./node/crashes.ts";
import { DiskFaults } from "./node/disk-faults.ts";
import { EffectRunner } from "./node/effect-runner.ts";
import { HandlerCalls } from "./node/handler-calls.ts";
import { Inbox } from "./node/inbox.ts";
import { Intervals } from "./node/intervals.ts";
import { Lifecycle } from "./node/lifecycle.ts";
import { Lives } from "./node/lives.ts";
import { createNodes, Membership } from "./node/membership.ts";
import type { SimNode } from "./node/node.ts";
import { Timers } from "./node/timers.ts";
import type { ClusterOptions, MonitorOptions } from "./options.ts";
import { GoroutineDelays } from "./servers/goroutine-delays.ts";
import { likelyLeader } from "./servers/likely-leader.ts";
import { Routes } from "./servers/routes.ts";
import { StepWatches } from "./servers/step-watches.ts";
import { clientTimeoutsPerRequest, requestThroughClient } from "./servers/through-clients.ts";
import { Promises } from "./tasks/promises.ts";
import { TaskTrace } from "./tasks/task-trace.ts";
import { FaultEffects } from "./trace/fault-effects.ts";
import { KnownFindings } from "./trace/known-findings.ts";
import { Watches } from "./trace/moments.ts";
import { Monitors } from "./trace/monitors.ts";
import { Recorder } from "./trace/recorder.ts";
import { StateHistory } from "./trace/states.ts";

export interface ClusterParts {
  readonly random: CurrentRoots;
  readonly loop: EventLoop;
  readonly recorder: Recorder;
  readonly timers: Timers;
  readonly faultEffects: FaultEffects;
  /** Only in a traced run that keeps the states of nodes. */
  readonly states: StateHistory | undefined;
  readonly watches: Watches;
  readonly monitors: Monitors;
  readonly transport: Transport;
  /** Only in a run with a planted bug. */
  readonly mutator: Mutator | undefined;
  readonly handler: ActiveHandler;
  readonly promises: Promises;
  readonly membership: Membership;
  readonly operations: Operations;
  readonly routes: Routes;
  readonly clockFaults: ClockFaults;
  readonly crashes: Crashes;
  readonly diskFaults: DiskFaults;
  readonly steps: StepWatches;
  readonly delays: GoroutineDelays;
  readonly effectRunner: EffectRunner;
  readonly lifecycle: Lifecycle;
  /** Only in a run with local requests. */
  readonly lives: Lives | undefined;
  /** Only in a run whose members may change. */
  readonly operator: Operator | undefined;
}

/** Creates the parts from the bottom up. Where a lower part calls a higher part, the lower part is given a callback. */
export function createParts(options: ClusterOptions): ClusterParts {
  const { servers, mutation, survey, observer, beat, staleWrites } = options;
  const random = { roots: options.roots };
  const loop = new EventLoop(options.budgets ?? defaultBudgets);
  const recorder = new Recorder(loop, options.trace === true, options.hiddenClient?.id);
  recorder.knownFindings = options.knownFindings && new KnownFindings(options.knownFindings, options.servers, loop);
  const faultEffects = new FaultEffects(loop);
  const states = recorder.tracing && options.states !== false ? new StateHistory(recorder) : undefined;
  const nodes = createNodes(servers, options.clients, [...monitorsOf(options).keys()], options.startOffsetsUs);
  recorder.exporter = options.monitoring?.exporter;
  const watches = new Watches();
  const lives = options.localRequests && new Lives(loop);
  const monitors = createMonitors(options, recorder);
  const transport = new Transport({
    loop,
    random,
    recorder,
    faultEffects,
    nodes,
    conditions: options.conditions,
    streamTimeoutUs: options.transport === "stream" ? (options.streamTimeoutUs ?? defaultStreamTimeoutUs) : undefined,
    hasLocalRequests: lives !== undefined,
    deliver: (event) => inbox.receive(event),
  });
  const mutator = mutation === undefined ? undefined : new Mutator({ recorder, messages: () => transport.messages }, mutation);
  const effects = mutator?.effects ?? survey?.effects ?? new Effects();
  if (recorder.tracing && options.sites !== false) effects.sites = [];
  const handler = new ActiveHandler({ loop, recorder, effects, mutation: mutator, survey, beat, staleWrites });
  const promises = new Promises(handler, recorder.tracing ? new TaskTrace(loop, recorder, nodes) : undefined);
  const hasOwnClients = options.createClient !== undefined;
  const membership = new Membership({ nodes, servers, hasOwnClients, handler });
  const operations = new Operations({
    clients: nodes.filter(({ isClient, isMonitor }) => isClient && !isMonitor),
    loop,
    recorder,
    monitors,
    deliver: (event) => inbox.receive(event),
  });
  const routes = new Routes({ random, membership, operations, role: options.policy.role });
  const timers = new Timers(loop);
  const clockFaults = new ClockFaults({ loop, recorder, faultEffects, timers, lives });
  const tolerance = (): Tolerance | undefined => operator?.tolerance ?? options.tolerance;
  const steps = new StepWatches(loop, random);
  const diskFaults: DiskFaults = new DiskFaults({ loop, random, recorder, faultEffects, monitors, tolerance });
  const delays = new GoroutineDelays({ handler, recorder, faultEffects });
  const operator: Operator | undefined = createOperator(
    options,
    { loop, random, recorder, monitors, watches, faultEffects, membership, operations, diskFaults },
    (node, order) => lifecycle.queueOrder(node, order),
  );
  const crashes = new Crashes({
    lives,
    steps,
    loop,
    random,
    recorder,
    transport,
    diskFaults,
    monitors,
    operations,
    mutation: mutator,
    restart: (node) => lifecycle.restart(node),
    deliverOrder: (node, order, cause) => calls.deliverOrder(node, order, cause),
  });
  const effectRunner = new EffectRunner({
    loop,
    random,
    recorder,
    faultEffects,
    watches,
    monitors,
    handler,
    transport,
    timers,
    diskFaults,
    delays,
    crashes,
    operations,
    mutation: mutator,
    operator,
    goals: options.goals,
  });
  const calls = new HandlerCalls({
    loop,
    monitors,
    recorder,
    faultEffects,
    watches,
    handler,
    promises,
    effectRunner,
    transport,
    operations,
    mutation: mutator,
    states,
    intervals: monitors.observesIntervals ? new Intervals(loop, monitors, hasOwnClients) : undefined,
    observer,
    hasHandlerNodes: options.localRequests?.hasHandlerNodes === true,
  });
  const inbox = new Inbox({ nodes, loop, faultEffects, transport, timers, calls, effectRunner });
  const contextDependencies = {
    diskModel: options.diskModel,
    epochMs: options.epochMs ?? defaultEpochMs,
    streamTimeoutUs: options.streamTimeoutUs,
    knownFindings: recorder.knownFindings,
    allow: options.allow,
    loop,
    random,
    recorder,
    handler,
    promises,
    timers,
    membership,
    clockFaults,
    diskFaults,
    delays,
    steps,
    isCalm: (): boolean => loop.nowUs < (options.firstFaultUs?.() ?? 0),
    calmSinceUs: options.calmSinceUs,
    lives,
    roster: operator,
    beginRoute: (client: NodeId) => routes.begin(client),
  };
  const lifecycle: Lifecycle = new Lifecycle({
    lives,
    watches,
    loop,
    recorder,
    faultEffects,
    monitors,
    membership,
    transport,
    handler,
    effectRunner,
    calls,
    inbox,
    crashes,
    clockFaults,
    diskFaults,
    operations,
    createContext: (node) => new NodeContext(contextDependencies, node),
    create: (context, node) => createCode(options, membership, context, node),
  });
  return {
    random,
    loop,
    recorder,
    timers,
    faultEffects,
    states,
    watches,
    monitors,
    transport,
    mutator,
    handler,
    promises,
    membership,
    operations,
    routes,
    crashes,
    clockFaults,
    diskFaults,
    delays,
    steps,
    effectRunner,
    lifecycle,
    lives,
    operator,
  };
}

type OperatorParts = Pick<
  ClusterParts,
  "loop" | "random" | "recorder" | "monitors" | "watches" | "faultEffects" | "membership" | "operations" | "diskFaults"
>;

/** Undefined unless the members may change. */
function createOperator(
  options: ClusterOptions,
  parts: OperatorParts,
  queueOrder: Lifecycle["queueOrder"],
): Operator | undefined {
  const { loop, random, recorder, monitors, watches, faultEffects, membership, operations, diskFaults } = parts;
  const changing = options.operator;
  if (changing === undefined) return undefined;
  const operator: Operator = new Operator({
    loop,
    random,
    monitors,
    faultEffects,
    membership,
    limits: new MembershipLimits(changing, membership.membersOf(changing.role).length, diskFaults),
    role: changing.role,
    timeoutUs: Math.round(options.policy.timeoutMs * 1_000) * (changing.isThroughClients ? clientTimeoutsPerRequest : 1),
    isDisruptive: changing.isDisruptive,
    restart(node) {
      if (changing.isThroughClients) queueOrder(node, { order: "rejoin", meaning: "rejoin", by: undefined });
    },
    deliver(node, order) {
      if (!changing.isThroughClients) return queueOrder(node, order);
      const onResponse = operator.onResponse.bind(operator);
      requestThroughClient({ loop, recorder, monitors, watches, faultEffects, operations, onResponse }, node, order);
    },
  });
  return operator;
}

/** Creates what runs on a node: the protocol, a monitor, or a client. */
function createCode(options: ClusterOptions, membership: Membership, context: NodeContext, node: SimNode): Node {
  const { createClient, policy, localRequests } = options;
  if (!node.isClient) return options.create(context, node.id);
  if (node.isMonitor) return monitorsOf(options).get(node.id)!.create(context);
  if (createClient !== undefined) return createClient(context);
  const hosts = membership.hostsFor(policy);
  if (localRequests === undefined) return new DefaultClient(context, policy, hosts) as Node;
  return new LocalClient(context, policy, hosts.asked, localRequests.isAvailable) as Node;
}

/** The nodes that are neither servers nor clients, by their names. */
function monitorsOf({ monitoring, hiddenClient }: ClusterOptions): Map<string, MonitorOptions> {
  return new Map([monitoring, hiddenClient].flatMap((one) => (one === undefined ? [] : [[one.id, one]])));
}

function createMonitors({ servers, invariants, selectors, operator, profileOf }: ClusterOptions, recorder: Recorder): Monitors {
  const roles = new Map(servers.map(({ id, role }) => [id, role]));
  // An invariant may fail while its monitor is being created.
  let monitors: Monitors | undefined;
  monitors = new Monitors(
    {
      nodes: Object.freeze(servers.filter(({ spare }) => spare !== true).map(({ id }) => id)),
      spares: Object.freeze(servers.filter(({ spare }) => spare === true).map(({ id }) => id)),
      role: (node) => roles.get(node) ?? "client",
      ...(profileOf && { profileOf: (id: string) => profileOf({ id, role: roles.get(id) ?? "client" }) }),
    },
    invariants,
    operator === undefined ? selectors : { leader: likelyLeader, ...selectors },
    (check, sentence, code, data) => recorder.violate(check, sentence, { code, data }, monitors?.isOverdue === true),
    (sentence, code, data) => recorder.halt("contract", "contract", sentence, { code, data }),
  );
  return monitors;
}
