/** The page of a suite: its failures, its scenarios by protocol, and then the other reports in the folder. */

import type { JSX } from "preact";
import type { OtherReport, SuitePage, SuiteRow } from "../../html/model.ts";
import { describeCaveats } from "../../servers/words/overview.ts";
import { count } from "../../words/text.ts";
import { ComparisonSection, maxDrawnCases } from "../servers/disruptions/comparison.tsx";
import { DisruptionsSection } from "../servers/disruptions/table.tsx";
import { StepsSection } from "../servers/steps.tsx";
import { ThemeChoice } from "../ui/theme.tsx";
import { useFlag, useText } from "../ui/use-address.ts";
import { CoverageSection } from "./coverage.tsx";
import { Failures } from "./failures.tsx";
import { SuiteRows } from "./suite-rows.tsx";

/** What is read first. */
const ranks = ["violation", "not found", "unknown", "inconclusive", "interrupted", "known", "passed", "as expected"];

interface Row {
  readonly row: SuiteRow;
  readonly wallMs: number;
  readonly text: string;
}

/** Everything that its row shows, to be searched. */
function textOf(row: SuiteRow): string {
  return JSON.stringify(row, (key, value) => (key === "strip" ? undefined : value)).toLowerCase();
}

function Header({ page }: { readonly page: SuitePage }): JSX.Element {
  const { scenarios, notRun, skipped, baseSeed, interrupted } = page;
  const verdicts = [...Map.groupBy(scenarios, ({ verdict }) => verdict)]
    .sort(([a], [b]) => ranks.indexOf(a) - ranks.indexOf(b))
    .map(([verdict, all]) => `${all.length} ${verdict}`);
  const disruptions = scenarios.flatMap((row) => row.disruptions?.rows ?? []);
  const caveats = describeCaveats(disruptions);
  // Known failures, missed mutants and allowed losses do not fail the suite, but they are no success either.
  const isExpected = scenarios.length > 0 && scenarios.every(({ verdict }) => verdict === "as expected");
  const passClass = isExpected && disruptions.every(({ result }) => result !== "bad") ? "valid" : "unknown";
  const violations = scenarios.flatMap(({ failures }) => failures).length;
  return (
    <header class={scenarios.every(({ good }) => good) && skipped?.hasError !== true ? passClass : "invalid"}>
      <h1>
        {page.title}: {verdicts.join(", ") || "nothing ran"}
        {notRun !== undefined && `, ${notRun.scenarios.length} not run`}
        {skipped !== undefined && `; ${skipped.counts}`}
        {interrupted && " (interrupted)"}
      </h1>
      {caveats !== "" && <p class="caveats">{caveats}</p>}
      <p class="faint">
        {count(
          scenarios.reduce((sum, { runs }) => sum + runs, 0),
          "run",
        )}
        {violations > 0 && `, ${count(violations, "violation")} found`}, base seed {baseSeed}
      </p>
    </header>
  );
}

export function SuiteView({ page }: { readonly page: SuitePage }): JSX.Element {
  const { scenarios, others = [], timing } = page;
  const [text, setText] = useText("search");
  const [only, setOnly] = useFlag("unexpected");
  const [isSlowest, setSlowest] = useFlag("slowest");
  const has = (some: string): boolean =>
    text
      .toLowerCase()
      .split(/\s+/)
      .every((word) => some.includes(word));
  const rows = scenarios
    .map((row, i): Row => ({ row, wallMs: timing.wallMs[i] ?? 0, text: textOf(row) }))
    .filter((one) => has(one.text) && (!only || one.row.verdict !== "as expected"));
  const rank = ({ row }: Row): number => ranks.indexOf(row.verdict);
  rows.sort((a, b) => (isSlowest ? b.wallMs - a.wallMs : rank(a) - rank(b) || b.row.failures.length - a.row.failures.length));
  const groups = isSlowest ? [["", rows] as const] : [...Map.groupBy(rows, ({ row }) => row.protocol)];
  const found = others.filter((other) => has(JSON.stringify(other).toLowerCase()));
  return (
    <main>
      <Header page={page} />
      <div class="toolbar">
        <label>
          search <input type="search" value={text} onInput={(event) => setText(event.currentTarget.value)} />
        </label>
        <label>
          <input type="checkbox" checked={only} onChange={(event) => setOnly(event.currentTarget.checked)} /> only what did not
          come out as expected
        </label>
        <label>
          <input type="checkbox" checked={isSlowest} onChange={(event) => setSlowest(event.currentTarget.checked)} /> slowest
          first
        </label>
        <span class="faint" aria-live="polite">
          {rows.length} of {scenarios.length}
        </span>
        <ThemeChoice />
      </div>
      <Failures rows={rows.map(({ row }) => row)} />
      <Tables page={page} shown={rows.map(({ row }) => row)} />
      {groups.map(([protocol, own]) => (
        <SuiteRows key={protocol} protocol={protocol} rows={own} />
      ))}
      {rows.map(({ row: { name, coverage } }) => coverage && <CoverageSection key={name} name={name} coverage={coverage} />)}
      {rows.map(
        ({ row: { name, metrics } }) => metrics.stepFaults && <StepsSection key={name} name={name} rows={metrics.stepFaults} />,
      )}
      {found.length > 0 && <Others others={found} />}
      <Notes page={page} />
    </main>
  );
}

/** The tables of disruptions. A comparison stays whole while one of its cases is shown. */
function Tables({ page, shown }: { readonly page: SuitePage; readonly shown: readonly SuiteRow[] }): JSX.Element {
  const { scenarios, comparisons = [] } = page;
  const drawn = comparisons.flatMap(({ cases }) => (cases.length > maxDrawnCases ? [] : cases));
  const alone = shown.filter((row) => drawn.every(({ index }) => scenarios[index] !== row));
  const compared = comparisons.filter(({ cases }) => cases.some(({ index }) => shown.includes(scenarios[index]!)));
  return (
    <>
      {compared.map((comparison) => (
        <ComparisonSection key={comparison.file} comparison={comparison} scenarios={scenarios} />
      ))}
      {alone.map((row) => (
        <DisruptionsSection key={row.name} title={row.name} table={row.disruptions} scenario={row} hasSeeds />
      ))}
    </>
  );
}

/** Reports of earlier commands, which the folder holds too. */
function Others({ others }: { readonly others: readonly OtherReport[] }): JSX.Element {
  return (
    <section id="others" aria-labelledby="others-title">
      <h2 id="others-title">
        Other reports in this folder <span class="faint">{others.length}</span>
      </h2>
      <ul class="others">
        {others.map(({ folder, title, check, sentence }) => (
          <li key={folder}>
            <a href={`./${folder}/report.html`}>{title}</a> {check !== undefined && <strong>{check}</strong>} {sentence}
          </li>
        ))}
      </ul>
    </section>
  );
}

/** What did not run, cost too much, or never had an effect: each once, however many scenarios say so. */
function Notes({ page: { notRun, skipped, scenarios } }: { readonly page: SuitePage }): JSX.Element {
  const dear = scenarios.flatMap(({ name, limits }) =>
    limits.filter(({ exceeded }) => exceeded).map((limit) => `${limit.name} (${name})`),
  );
  const goals = Map.groupBy(
    scenarios.flatMap(({ protocol, goals: own }) => own.map((goal) => ({ ...goal, protocol }))),
    ({ name, protocol }) => `${protocol}: ${name}`,
  );
  const unreached = [...goals]
    .filter(([, all]) => all.every(({ runs }) => runs === 0))
    .map(([name, all]) => ({ name, why: all.find(({ why }) => why !== undefined)?.why }));
  const never = unreached.filter(({ why }) => why === undefined).map(({ name }) => name);
  const explained = unreached.filter(({ why }) => why !== undefined).map(({ name, why }) => `${name} (${why})`);
  const idle = scenarios.flatMap(({ name, faults }) =>
    faults.filter(({ planned, effective }) => planned > 0 && effective === 0).map(({ id }) => `${id} (${name})`),
  );
  const spared = scenarios.flatMap(({ name, metrics }) => {
    const { ran = [], crashed = [] } = metrics.search?.steps ?? {};
    return crashed.length === 0 ? [] : ran.filter((step) => !crashed.includes(step)).map((step) => `${step} (${name})`);
  });
  const note = (all: readonly string[], one: string, many: string, isOpen = false): JSX.Element | null =>
    all.length === 0 ? null : (
      <details open={isOpen}>
        <summary>
          {all.length} {all.length === 1 ? one : many}
        </summary>
        <ul>
          {all.map((text) => (
            <li key={text}>{text}</li>
          ))}
        </ul>
      </details>
    );
  return (
    <>
      {notRun !== undefined &&
        note(
          notRun.scenarios.map(({ name, file }) => `${name} (${file})`),
          `scenario ${notRun.why}`,
          `scenarios ${notRun.why}`,
          true,
        )}
      {note(skipped?.lines ?? [], "scenario did not run", "scenarios did not run", true)}
      {note(dear, "limit was exceeded", "limits were exceeded", true)}
      {note(idle, "fault never had an effect", "faults never had an effect")}
      {note(spared, "step on disk never had a crash", "steps on disk never had a crash")}
      {note(never, "goal was never reached", "goals were never reached")}
      {note(explained, "goal is out of reach, for a stated reason", "goals are out of reach, for a stated reason")}
    </>
  );
}
