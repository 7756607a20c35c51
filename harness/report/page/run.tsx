/** The page of a run: the violation, its replay command and the contradicting operations; then the story beside the diagram. The rest is folded. */

import type { JSX } from "preact";
import { useCallback, useMemo, useState } from "preact/hooks";
import type { RunPage, StoryStep } from "../html/model.ts";
import { causesOf, effectsOf, followOperation } from "./causes.ts";
import { DiagramSection } from "./diagram.tsx";
import { disputedTimes, isDisputedRecord, markDisputed } from "./disputed.ts";
import { clockAxis, storyAxis, type Window } from "./draw/axis.ts";
import type { Theme } from "./draw/theme.ts";
import { type Filter, nothingHidden } from "./filter.ts";
import { foldAt, foldsOf } from "./folds.ts";
import { FollowSection } from "./follow.tsx";
import { CycleGraph } from "./history/anomalies.tsx";
import { HistorySection } from "./history/history.tsx";
import { DashboardSection } from "./measures/dashboard.tsx";
import { LogsSection } from "./measures/logs.tsx";
import { MeasuresSection } from "./measures/measures.tsx";
import { EventPanel, FlightPanel, StatesPanel } from "./panels.tsx";
import { RaceSection } from "./race.tsx";
import { leaderPeriods, leaderSpans, nonMemberSpans } from "./roles.ts";
import { ClusterSection } from "./servers/cluster.tsx";
import { DisruptionsSection } from "./servers/disruptions/table.tsx";
import { statesOf } from "./states.ts";
import { StorySection } from "./story.tsx";
import { readAddress } from "./ui/address.ts";
import { Copyable } from "./ui/copy.tsx";
import { Fold, show } from "./ui/fold.tsx";
import { Parts } from "./ui/parts.tsx";
import { useAddress } from "./ui/use-address.ts";
import { prominenceOf, viewOf } from "./view.ts";

const verdicts = { valid: "✓", invalid: "✗", unknown: "?" } as const;
/** In characters. A longer one is set smaller. */
const longestHeadline = 160;

function Command({ what, command }: RunPage["commands"][number]): JSX.Element {
  return (
    <div class="command">
      <h3>{what}</h3>
      <Copyable what={what} text={command} />
    </div>
  );
}

/** The pictures at the top. The table comes first, unless the failure is about none of its rows. */
function Overview({ page, faults }: { readonly page: RunPage; readonly faults: RunPage["faults"] }): JSX.Element {
  const { disruptions, cluster, history, endUs } = page;
  const isTableFirst = page.verdict !== "invalid" || disruptions?.rows.some(({ hasViolation }) => hasViolation) === true;
  const chart = cluster && (
    <ClusterSection cluster={cluster} operations={history?.operations ?? []} faults={faults} endUs={endUs} />
  );
  return (
    <>
      {!isTableFirst && chart}
      <DisruptionsSection title="Standard disruptions" table={disruptions} hasSeeds={page.hasCampaignDisruptions === true} />
      {isTableFirst && chart}
    </>
  );
}

export function RunView({ page, theme }: { readonly page: RunPage; readonly theme: Theme }): JSX.Element {
  const { diagram, story, cause, endUs, links } = page;
  const [replay] = page.commands;
  const history = useMemo(() => page.history && markDisputed(page.history), [page]);
  const disputedUs = useMemo(() => disputedTimes(history?.operations ?? []), [page]);
  // Until shrinking has shown which of the search's own delays matter, they would only crowd the drawings.
  const faults = useMemo(() => page.faults.filter(({ isBias }) => isBias !== true || page.necessity !== undefined), [page]);
  const view = useMemo(() => (diagram === undefined ? undefined : viewOf(diagram, page.cluster?.down)), [page]);
  const states = useMemo(() => (diagram === undefined ? [] : statesOf(diagram)), [page]);
  const operations = useMemo(() => new Map((history?.operations ?? []).map((operation) => [operation.id, operation])), [page]);
  const roles = useMemo(
    () => (view === undefined ? [] : [...nonMemberSpans(view), ...leaderSpans(view, states, leaderPeriods(page))]),
    [view],
  );
  const numbered = useMemo(() => new Set(((cause ?? story)?.steps ?? []).flatMap(({ n, also = [] }) => [n, ...also])), [page]);
  const folds = useMemo(() => (view ? foldsOf(view, [...numbered], page.cluster?.source === "service") : []), [view]);
  const axes = useMemo(() => {
    if (view === undefined) return undefined;
    const moments = view.records.map((record) => ({
      atUs: record.atUs,
      loud: numbered.has(record.n) ? (3 as const) : prominenceOf(record, view),
      foldedWith: foldAt(folds, record.atUs)?.moments,
    }));
    const stepTimes = (cause?.steps ?? []).flatMap(({ n, atUs }) => (n === 0 ? [] : [atUs]));
    return {
      events: storyAxis(moments, [...stepTimes, ...disputedUs]),
      clock: clockAxis(view.records[0]?.atUs ?? 0, view.endUs),
    };
  }, [view]);
  const opened = useMemo(() => readAddress(location.hash), [page]);
  const steps = useMemo(
    () =>
      ((cause ?? story)?.steps ?? []).map(
        (step): StoryStep =>
          step.weight === "violation" && diagram?.violation !== undefined ? { ...step, n: diagram.violation } : step,
      ),
    [page],
  );
  const [cursor, setCursor] = useState(() => opened?.event ?? diagram?.violation ?? steps.at(-1)?.n ?? 0);
  // Until the reader moves the cursor, the states leave the first screen to the diagram.
  const [hasMoved, setMoved] = useState(false);
  const [pinned, setPinned] = useState(false);
  const [followed, setFollowed] = useState(opened?.operation);
  const [filter, setFilter] = useState<Filter>(opened?.filter ?? nothingHidden);
  const found = useMemo(
    () => (view === undefined || followed === undefined ? undefined : followOperation(view, followed)),
    [view, followed],
  );
  const lit = useMemo<ReadonlySet<number> | undefined>(() => {
    if (view === undefined) return undefined;
    if (pinned) return new Set([...causesOf(view, cursor), cursor, ...effectsOf(view, cursor)]);
    return found === undefined ? undefined : new Set(found.records);
  }, [view, pinned, cursor, found]);
  const goTo = useCallback((n: number, pin?: boolean): void => {
    setCursor(n);
    setMoved(true);
    if (pin !== undefined) setPinned(pin);
  }, []);
  const unpin = useCallback((): void => {
    setPinned(false);
    setFollowed(undefined);
  }, []);
  const start = useMemo((): Window => {
    if (axes === undefined) return { from: 0, to: 1 };
    if (opened?.from !== undefined && opened.to !== undefined) {
      const axis = axes[opened.axis ?? "events"];
      return { from: axis.at(opened.from), to: axis.at(opened.to) };
    }
    const { total, at } = axes.events;
    const first = steps.find(({ n }) => n !== 0);
    const last = steps.at(-1);
    const to = last === undefined ? total : Math.min(total, at(Math.max(last.atUs, disputedUs.at(-1) ?? 0)) + 50);
    const begin = first === undefined ? 0 : at(diagram?.focusUs ?? Math.min(first.atUs, disputedUs[0] ?? first.atUs)) - 20;
    // The axis is compressed to fit the steps of a cause. Of any other story, the end is shown.
    const from = Math.max(0, begin, cause === undefined ? to - 1000 : 0);
    return { from: Math.min(from, Math.max(0, to - 300)), to };
  }, [axes]);
  const saying = useAddress({ event: cursor, ...(followed === undefined ? {} : { operation: followed }), filter });
  const step = useCallback((n: number): void => goTo(n, false), []);
  const toFollow = (op: string | undefined): void => {
    setPinned(false);
    setFollowed(op);
  };
  const isContradiction = history?.judged?.verdict === "invalid";
  const anomaly = isContradiction && cause !== undefined ? history.judged?.anomalies?.[0] : undefined;
  const isDisputed = (n: number): boolean => view !== undefined && isDisputedRecord(view, operations, n);
  const isHistoryFirst = view !== undefined && disputedUs.length > 0;
  const historySection = history !== undefined && (
    <HistorySection
      history={history}
      faults={faults}
      endUs={endUs}
      said={page.sentence}
      isBrief={isHistoryFirst}
      theme={theme}
      onFollow={
        view &&
        ((op) => {
          toFollow(op);
          show("follow");
        })
      }
    />
  );
  // With a monitor, the run is about what it saw.
  const dashboard = page.dashboard && (
    <Fold id="dashboard" title="Dashboard" isOpen={page.dashboard.scores !== undefined}>
      <DashboardSection dashboard={page.dashboard} faults={faults} />
    </Fold>
  );
  return (
    <main>
      <header class={page.verdict}>
        <p class="where">
          {links !== undefined && (
            <span class="ways">
              <a href={links.index}>all reports</a>
              {links.previous !== undefined && <a href={links.previous}>previous failure</a>}
              {links.next !== undefined && <a href={links.next}>next failure</a>}
            </span>
          )}
          {page.title}
        </p>
        <h1 class={(cause?.headline.length ?? 0) > longestHeadline ? "long" : undefined}>
          <span aria-hidden="true">{verdicts[page.verdict]}</span> {cause?.headline ?? page.headline}
        </h1>
        {cause === undefined && page.sentence !== undefined && <p class="sentence">{page.sentence}</p>}
        {(cause !== undefined || page.demands !== undefined) && (
          <p class="demands">
            {cause !== undefined && <strong>{page.headline}.</strong>}{" "}
            {page.demands !== undefined && `What must hold: ${page.demands}`}
          </p>
        )}
        {page.correlation?.map((line) => (
          <p key={line}>Correlation: {line}.</p>
        ))}
        {page.missing !== undefined && (
          <p>seedquake could not generate these parts: {page.missing.join(", ")}. See the command's output for the reason.</p>
        )}
        {replay !== undefined && <Command {...replay} />}
      </header>
      <Overview page={page} faults={faults} />
      {isHistoryFirst && (
        <div id="history" class="brief">
          {historySection}
        </div>
      )}
      {anomaly?.cycle !== undefined && (
        <CycleGraph
          name={anomaly.name}
          cycle={anomaly.cycle}
          labels={anomaly.operations.map((place) => history?.operations[place]?.client ?? "?")}
        />
      )}
      {cause?.race !== undefined && <RaceSection cause={cause} cursor={cursor} isDisputed={isDisputed} onStep={step} />}
      {page.dashboard?.scores !== undefined && dashboard}
      {view !== undefined && axes !== undefined && (
        <div class="split">
          <StorySection page={page} steps={steps} cursor={cursor} isDisputed={isDisputed} onStep={step} />
          <div class={hasMoved ? "panels stepping" : "panels"}>
            <DiagramSection
              view={view}
              omitted={diagram!}
              axes={axes}
              roles={roles}
              folds={folds}
              faults={faults}
              operations={operations}
              steps={steps}
              lit={lit}
              cursor={cursor}
              theme={theme}
              onCursor={goTo}
              onUnpin={unpin}
              filter={filter}
              onFilter={setFilter}
              start={start}
              startAxis={opened?.axis ?? "events"}
              focus={opened?.operation === followed ? undefined : found}
              onShown={saying}
            />
            <StatesPanel view={view} states={states} cursor={cursor} />
            <EventPanel
              view={view}
              operations={operations}
              cursor={cursor}
              onCursor={goTo}
              pinned={pinned}
              sources={page.sources ?? []}
            />
          </div>
        </div>
      )}
      {page.logs !== undefined && (
        <Fold
          id="logs"
          title="Logs of all nodes"
          note={page.logs.lines.length === 1 ? "1 line" : `${page.logs.lines.length} lines`}
        >
          <LogsSection logs={page.logs} cursor={cursor} isDrawn={(n) => view?.placeOf.has(n) === true} onCursor={step} />
        </Fold>
      )}
      {history !== undefined && !isHistoryFirst && (
        <Fold
          id="history"
          title="What the clients saw"
          note={history.operations.length === 1 ? "1 operation" : `${history.operations.length} operations`}
          isOpen={isContradiction || view === undefined}
        >
          {historySection}
        </Fold>
      )}
      <Parts page={page} onStep={step} />
      {view !== undefined && history !== undefined && history.operations.length > 0 && (
        <Fold id="follow" title="Follow one operation" isOpen={followed !== undefined}>
          <FollowSection
            view={view}
            list={history.operations}
            operations={operations}
            found={found}
            cursor={cursor}
            onFollow={toFollow}
            onCursor={(n) => goTo(n)}
          />
        </Fold>
      )}
      {view !== undefined && (
        <Fold id="flight" title="Messages in flight at this moment">
          <FlightPanel view={view} operations={operations} cursor={cursor} onCursor={goTo} />
        </Fold>
      )}
      {(page.metrics !== undefined || (history?.timed === true && history.operations.length > 0)) && (
        <Fold id="measures" title="Measures" isOpen={view === undefined}>
          <MeasuresSection page={page} records={view?.records ?? []} />
        </Fold>
      )}
      {page.dashboard?.scores === undefined && dashboard}
    </main>
  );
}
