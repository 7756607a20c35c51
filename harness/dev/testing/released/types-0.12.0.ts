/**
 * The public interfaces of 0.12.0 and their members, listed from its declarations; "?" marks an optional one. A user may have written an
 * object of any of them, so each must keep its members and may gain only optional ones. This file must keep compiling; never change a list.
 */

import type * as app from "../../../hosts/common/define.ts";
import type * as node from "../../../hosts/common/maelstrom/node.ts";
import type * as main from "../../../index.ts";
import type * as protocol from "../../../protocol.ts";
import type * as vitest from "../../../vitest.ts";

type Words<Text, Found = never> = Text extends `${infer Word} ${infer Rest}` ? Words<Rest, Found | Word> : Found | Text;
type Bare<Word> = Word extends `${infer Name}?` ? Name : Word;
type RequiredOf<T> = { [Name in keyof T]-?: object extends Pick<T, Name> ? never : Name }[keyof T];

/** The members that `T` has lost, and those that it requires now but did not then. */
type Changed<T, List extends string> = Exclude<Bare<Words<List>>, keyof T> | Exclude<RequiredOf<T>, Words<List>>;
/** Compiles only if there is no such member. The error names it. */
type None<Members extends never> = Members;

export type ProtocolTypes = [
  None<Changed<protocol.CatchUpFacts, "snapshots? members?">>,
  None<
    Changed<
      protocol.ClientContext,
      "id role peers nodes spares disk random now elapsed send broadcast rpc reply fail redirect setTimer cancelTimer sleep log fact sometimes count gauge observe giveUp"
    >
  >,
  None<Changed<protocol.ClientPolicy, "target tryMs timeoutMs retry impatientPpm? role?">>,
  None<Changed<protocol.ClusterView, "nodes spares role options? catchUp? shared?">>,
  None<
    Changed<
      protocol.Context,
      "id role peers nodes spares disk random now elapsed send broadcast rpc reply fail redirect setTimer cancelTimer sleep log fact sometimes count gauge observe"
    >
  >,
  None<Changed<protocol.Disk, "read write log sync flush">>,
  None<Changed<protocol.FactSource, "node atMs exit?">>,
  None<Changed<protocol.Interval, "fromMs toMs nodes readState readsClock">>,
  None<Changed<protocol.Invariant, "name lemma? never? states monitor">>,
  None<Changed<protocol.Log, "length get entries append truncate">>,
  None<Changed<protocol.MembershipChange, "f server">>,
  None<
    Changed<
      protocol.Monitor,
      "facts? messages? receives? goals? onFact? onFactAhead? onSend? onState? onInterval? unexercised? onStart? onCrash? onRestart? onClientCrash? onClientRestart? onReturn? onReply? onMembers? onWipe? onDataLoss? onHeal? end? awaits? isUnconditional?"
    >
  >,
  None<Changed<protocol.Mutant, "name id? aliases? breaks create createClient? needs?">>,
  None<
    Changed<
      protocol.Node,
      "onStart? onRequest? onMessage onTimer? onOrder? onMembershipChange? onConnect? onDisconnect? inspect?"
    >
  >,
  None<Changed<protocol.OptionSpec, "default doc choices? min? vary? varyWithSteadyTimers?">>,
  None<Changed<protocol.Order, "doc shrinks? changesMembers? givenTo?">>,
  None<
    Changed<
      protocol.Protocol,
      "name description paper? assumes? leavesOut? bears? transport roles workloads client options? orders? tolerates survivesWithout? ignoresWallClock? toleratesDiskErrors? doesNotTolerate? catchUp? surround? create createClient? invariants selectors? goals? mutants"
    >
  >,
  None<Changed<protocol.QuorumOptions<never>, "count? accept?">>,
  None<Changed<protocol.Random, "integer real pick shuffle">>,
  None<Changed<protocol.Receiving, "from to atMs elapsedMs punctualMs">>,
  None<Changed<protocol.Request, "id client serial op">>,
  None<Changed<protocol.Returned, "client request op outcome output invokedAtMs atMs">>,
  None<Changed<protocol.Role, "name default min max? membership? spares?">>,
  None<Changed<protocol.RpcOptions, "timeoutMs">>,
  None<Changed<protocol.Selector, "states track">>,
  None<Changed<protocol.Sending, "from to atMs">>,
  None<Changed<protocol.Tolerance, "wiped forgets? damaged? role?">>,
  None<Changed<protocol.Torn, "torn">>,
];

export type MainTypes = [
  None<Changed<main.Anomaly, "name sentence operations values? count? cycle?">>,
  None<Changed<main.Asked, "f key? value?">>,
  None<
    Changed<
      main.Campaign,
      "scenario baseSeed verdict code? moreCodes? reason shortfalls? runs cutShortOf? valid invalid unknown events virtualUs operations effects goals figures metrics alerts? failures unconfirmedStalls? discoveries? evidence? findings? laterEffects? stillFailing? findingNotes? isUnchanged? searches? remeasured? silent? notes? guarantee? statistics? remarks? coverage? codeCoverage? exceeded? thoroughness? forecast? distinct digest timing"
    >
  >,
  None<Changed<main.Catalogue, "protocols workloads faults invariants? documents? own? readBeside?">>,
  None<
    Changed<
      main.Cluster,
      "servers clients unharmed? relays? monitor? zones? selectors transport? usesTcp? versions? hasSignals? containers? hasServices? hasOwnJobs? hasFixedGrace? isExplicit? hasGoroutines? hasThreads? hasDamagedFiles? hasUnknownTolerance? hasMachines? isApp? orders? membership? bears? survivesWithout? byzantine? asking?"
    >
  >,
  None<Changed<main.ConsistencyResult, "consistency verdict reason anomalies figures? notes?">>,
  None<Changed<main.Dependency, "kind key? because">>,
  None<Changed<main.DrawnFault, "fault params">>,
  None<
    Changed<
      main.Failure,
      "necessity? noReturn? seed foundDigest violation scenario run before after shrinkRuns minimal cutShort? unconfirmed? untraced? signature otherSeeds moreSeeds? knownBefore? fromTest?"
    >
  >,
  None<
    Changed<
      main.Fault,
      "word doc effect lasts traits? ordinary? usualForUs? lengthOption? forFrom? schema check exact? draw extreme? explicit simpler without pin? unpin? pinLines? prepare? begin"
    >
  >,
  None<Changed<main.HistoryEvent, "process client? type f key? value">>,
  None<Changed<main.InProcessOptions, "baseSeed? runs? bail? shrinkBudget?">>,
  None<Changed<main.InvariantWording<never>, "name? lemma? states? tell?">>,
  None<Changed<main.IsolationOptions, "initial? assume? commitOrder? realTime?">>,
  None<Changed<main.IsolationResult, "consistency verdict reason anomalies figures? notes? allowed holds broken">>,
  None<Changed<main.LinearizabilityBudget, "steps? configurations? stateBytes? stop? engine?">>,
  None<
    Changed<main.LinearizabilityResult, "verdict reason part? engine steps operations culprit? longestPrefix? core? witness?">
  >,
  None<Changed<main.Model, "name init step key? partition? readOnly? needs? sets? reaches? answer? describe? describeState?">>,
  None<Changed<main.OpenOperation, "ok fail info">>,
  None<
    Changed<
      main.Operation,
      "process client? server? name? input output outcome invoked returned line? returnedLine? invokedAtUs? returnedAtUs?"
    >
  >,
  None<
    Changed<
      main.Plan,
      "profile? operations faults options? bootSeed? startOffsetsUs? streamTimeoutUs? longOutage? skipsStarts? healAtUs reactive? start?"
    >
  >,
  None<Changed<main.PlannedFault, "id fault atUs forUs? moment? params">>,
  None<Changed<main.PlannedOperation, "id client atUs op via? origin?">>,
  None<
    Changed<
      main.Prepared,
      "commandCatalog? healthy? shortWait? keepsAddresses? scenario format? protocol old? mutant mutation workload faults invariants plan covered brokenSetUp? failedStart? learn? system world kind checkers assess? linearizable documents?"
    >
  >,
  None<
    Changed<
      main.RecordedOperation,
      "process client server? name? input output outcome invoked returned line? returnedLine? invokedAtUs returnedAtUs id infoAtUs? infoAt? reason? timedOut? sentTo?"
    >
  >,
  None<
    Changed<
      main.Run,
      "verdict violation? known? unknown? unknownCode? exceeded? destroyed? playedPlan? skipsWorkload? events messages post virtualUs operations operationKinds? settledUs? effects goals membership? mixtures? alerts? notes? remarks? coverage? unreached? silent? facts? hasExtras? hasAddedFaults? search? resembles? refutesShortWait? setUpEvidence? brokenSetUp? precedesMigration? cutsFirstStart? traffic? delaySites? periods? activity? serverRequests? roles? writes? disruption? inputs? postponedUs? seed digest figures extent? slow? corrections?"
    >
  >,
  None<
    Changed<
      main.Scenario,
      "file name case? aliases? description notes? notesOnPass? claim? protocol old? live? testCommand? mutant? mutation? options args? openOptions? openWithSteadyTimers? servers membership? supports? toleratesDamage? services? roundTrip? toleratesFailover? toleratesRecreation? toleratesHostFailure? toleratesMaintenance? fewest? extraClients? hasExtraClients? clients zones? policy workload weather streamTimeoutUs? hasReliableLinks? disk? start? date? observe? faults longestOutageUs? settleUs check promises? knownAssertions? knownFindings? expect require reach outOfReach? limits runs strategy? from? regression? recorded? failsIfStale? variations? hasPlainFaults? format? explicit? inputs? line"
    >
  >,
  None<Changed<main.Shrunk, "scenario run runs minimal cutShort before after">>,
  None<Changed<main.Sighting, "node atMs exit? fact data value key">>,
  None<Changed<main.SimpleWorkload<never, never, never>, "name doc operations model?">>,
  None<
    Changed<
      main.TracedRun,
      "verdict violation? known? unknown? unknownCode? exceeded? destroyed? playedPlan? skipsWorkload? events messages post virtualUs operations operationKinds? settledUs? effects goals membership? mixtures? alerts? notes? remarks? coverage? unreached? silent? facts? hasExtras? hasAddedFaults? search? resembles? refutesShortWait? setUpEvidence? brokenSetUp? precedesMigration? cutsFirstStart? traffic? delaySites? periods? activity? serverRequests? roles? writes? disruption? inputs? postponedUs? seed digest figures extent? slow? corrections? inspectableNodes? goroutines? maintenance? serverStates? lostWrites? passesOnExt4? usualLogs? patternsWithoutFaults? writesAsFound? needsFirstStart? needsNewAddress? world? story? unnamedFaults? plan history trace samples diskReads? states judgements? observed? correct? failsAlone? nearest?"
    >
  >,
  None<
    Changed<
      main.Traits,
      "stopsNode? recreatesNode? changesVersion? changesMembers? removesNodes? destroysState? failsCalls? stallsSyncs? isolatesNode? delaysMessages? holdsLinks? delaysGoroutines? keepsSchedule? byzantine? timerErrorPpm?"
    >
  >,
  None<Changed<main.Violation, "family check sentence code? data? site? cycle? waitsIn? lostPrimary? atUs">>,
  None<
    Changed<
      main.Workload,
      "name doc schema withinUs check forServers? forUpgrades? forRoundTrip? roundTrip? documents? secrets? runsToEnd? runsCommands? needsOverlap? draw aim? findings? search? searchGaps? isMinimal? operationSchema? resolve? usesInstruments? controlsJobs? dataFlow? script? probes finalReads? retriesFinalRead? findLostWrites? markerWrite? onlyReads? model? checkers? simpler shrinkValues? history describe describeForServers?"
    >
  >,
];

export type AppTypes = [
  None<
    Changed<
      app.App,
      "description? roles compose? kubernetes? images? client? ready? setup? connect? operate? status? maintenance? doesNotTolerate? login? accounts? sign? flows? facts? isolation? timeoutMs?"
    >
  >,
  None<Changed<app.AppNode, "id role index peers joins? nodes">>,
  None<
    Changed<
      app.AppOptions,
      "description? roles? compose? kubernetes? images? client? ready? setup? connect? operate? status? maintenance? doesNotTolerate? login? accounts? sign? flows? facts? isolation? timeoutMs?"
    >
  >,
  None<Changed<app.AppRole, "entry env? envFile? hosts? args? nodes? files? empty? modules? replace? setup?">>,
  None<Changed<app.Asked, "servers client nodes signal session run?">>,
  None<Changed<app.CommandNode, "id role index peers joins? nodes folder host version env port address">>,
  None<Changed<app.CommandRole, "envFile? hosts? nodes? command cwd? ports? env?">>,
  None<Changed<app.ComposeOptions, "file variables? profiles? services? unharmed? readable? install? ignore?">>,
  None<Changed<app.ComposeRole, "cpus? hosts? ports? expectedExits? services">>,
  None<Changed<app.ExecutableClient, "files? env? args? cpus? readable? config? install? executable">>,
  None<
    Changed<
      app.ExecutableRole,
      "files? env? args? cpus? readable? config? install? executable envFile? hosts? nodes? empty? ports? expectedExits? setup? commands?"
    >
  >,
  None<Changed<app.ExecutableSetup, "args? executable?">>,
  None<Changed<app.GoClient, "files? env? args? cpus? readable? config? install? go">>,
  None<
    Changed<
      app.GoRole,
      "files? env? args? cpus? readable? config? install? go envFile? hosts? nodes? empty? ports? expectedExits? setup? cover?"
    >
  >,
  None<Changed<app.HttpStubOptions, "hosts? responses?">>,
  None<Changed<app.ImageRole, "env? args? cpus? config? envFile? hosts? nodes? ports? expectedExits? image entrypoint? user?">>,
  None<Changed<app.KubernetesOptions, "file? chart? values? release? namespace? unharmed? install? ignore?">>,
  None<Changed<app.LargeValueOptions, "maxBytes?">>,
  None<Changed<app.MysqlOptions, "hosts? setup? database? sql? settings?">>,
  None<Changed<app.NativeProgram, "files? env? args? cpus? readable? config? install?">>,
  None<
    Changed<
      app.NativeRole,
      "files? env? args? cpus? readable? config? install? envFile? hosts? nodes? empty? ports? expectedExits? setup?"
    >
  >,
  None<Changed<app.OperationContext, "servers client nodes signal session run? server connection">>,
  None<Changed<app.PostgresOptions, "hosts? sql? setup? extensions? settings? replicas?">>,
  None<Changed<app.RedisOptions, "hosts? appendfsync? replicas?">>,
  None<Changed<app.RunInfo, "workload random">>,
  None<Changed<app.ServerStatus, "role follows? product? version? guarantee? advice?">>,
  None<Changed<app.ServiceRole, "service options">>,
  None<Changed<app.SetupCommand, "command cwd? env?">>,
  None<Changed<app.SqlConnection, "query on end">>,
  None<Changed<app.StatusContext, "servers client nodes signal port needsDetails nodeOf">>,
  None<
    Changed<
      app.TesterRole,
      "files? env? cpus? readable? config? install? envFile? hosts? nodes? empty? ports? expectedExits? setup? commands"
    >
  >,
  None<Changed<app.UnsignedRequest, "method url headers body nowMs">>,
  None<Changed<app.Visit, "user fetch">>,
];

export type NodeTypes = [
  None<Changed<node.NodeContext, "id peers nodes spares send broadcast rpc sleep reply fail redirect fact log">>,
  None<Changed<node.NodeHandlers, "onStart? onRequest? onMessage? onMembershipChange? onConnect? onDisconnect? inspect?">>,
];

export type VitestTypes = [
  None<Changed<vitest.LinearizableOptions, "initial? steps?">>,
  None<Changed<vitest.ScenarioTests, "seed? runs? workers? out? timeoutMs? baseline?">>,
];
