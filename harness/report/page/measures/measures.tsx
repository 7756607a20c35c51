/** Charts of the measures, each with the faults behind it and its figures as a table. */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { PageOperation, RunPage } from "../../html/model.ts";
import { Holders } from "../holders.tsx";
import { formatPeriod } from "../ui/time.ts";
import { Chart, type Series } from "./chart.tsx";
import { figure } from "./chart-marks.tsx";
import { findOutages, outageThresholdUs, type Slot, slotsOf } from "./measures.ts";

export function MeasuresSection({
  page,
  records,
}: {
  readonly page: RunPage;
  readonly records: readonly TraceRecord[];
}): JSX.Element {
  const { history, faults, endUs, metrics, samples = [] } = page;
  const operations = history?.operations ?? [];
  const slots = useMemo(() => slotsOf(operations, records, endUs), [page, records]);
  const slotUs = slots[0]!.toUs;
  const common = { faults, endUs, slotUs };
  const per = (value: (slot: Slot) => number | undefined): Series["points"] =>
    slots.flatMap((slot) => {
      const found = value(slot);
      return found === undefined ? [] : [{ atUs: slot.fromUs, value: found }];
    });
  const responses = operations.flatMap(({ outcome, fromUs, toUs }) =>
    outcome === "ok" && toUs !== null ? [{ atUs: toUs, value: (toUs - fromUs) / 1000 }] : [],
  );
  const silent = useMemo(() => findOutages(operations, endUs, outageThresholdUs(operations, endUs)), [page]);
  const gauges = useMemo(
    () =>
      Map.groupBy(
        samples.filter(({ kind }) => kind === "gauge"),
        ({ name }) => name,
      ),
    [page],
  );
  const rates = useMemo(() => Object.entries(metrics?.facts ?? {}), [page]);
  const countOf = (wanted: PageOperation["outcome"]): number => operations.filter(({ outcome }) => outcome === wanted).length;
  const perResponse = metrics === undefined || responses.length === 0 ? undefined : metrics.messages.sent / responses.length;
  return (
    <section aria-label="measures">
      <p class="faint">{page.diagram === undefined ? "In recorded time" : "In virtual time"}; bands are faults.</p>
      <dl class="figures">
        <Figure name="availability" value={`${countOf("ok")} of ${operations.length} succeeded`} />
        {countOf("fail") > 0 && <Figure name="failed" value={String(countOf("fail"))} />}
        {countOf("info") > 0 && <Figure name="outcome unknown" value={String(countOf("info"))} />}
        {metrics?.latency.p50 !== undefined && (
          <Figure name="latency, median" value={`${figure(metrics.latency.p50 / 1000)} ms`} />
        )}
        {metrics?.latency.p95 !== undefined && <Figure name="latency, 95 %" value={`${figure(metrics.latency.p95 / 1000)} ms`} />}
        {metrics?.latency.max !== undefined && (
          <Figure name="latency, highest" value={`${figure(metrics.latency.max / 1000)} ms`} />
        )}
        {metrics !== undefined && (
          <Figure name="longest time without a response" value={`${figure(metrics.unavailable / 1000)} ms`} />
        )}
        {metrics !== undefined && <Figure name="messages" value={String(metrics.messages.sent)} />}
        {perResponse !== undefined && <Figure name="messages per response" value={figure(perResponse)} />}
        {metrics !== undefined && <Figure name="lost or cut off" value={String(metrics.messages.lost + metrics.messages.cut)} />}
        {metrics !== undefined && <Figure name="retries" value={String(metrics.requests.again)} />}
        {metrics !== undefined && <Figure name="redirected" value={String(metrics.requests.redirected)} />}
      </dl>
      <div class="charts">
        <Chart
          {...common}
          title="response latency"
          unit="ms"
          series={[
            { name: "each response", cls: "dot", look: "dots", points: responses },
            {
              name: "p50",
              cls: "one",
              look: "steps",
              points: per(({ p50 }) => (p50 === undefined ? undefined : p50 / 1000)),
            },
            {
              name: "p95",
              cls: "two",
              look: "steps",
              points: per(({ p95 }) => (p95 === undefined ? undefined : p95 / 1000)),
            },
          ]}
        />
        <Chart
          {...common}
          title="throughput"
          unit="responses per second"
          series={[
            {
              name: "responses",
              cls: "one",
              look: "bars",
              points: per(({ ok, fromUs, toUs }) => (ok * 1_000_000) / (toUs - fromUs)),
            },
          ]}
        />
        <Chart
          {...common}
          title="availability"
          unit="% of finished operations"
          series={[
            {
              name: "succeeded",
              cls: "one",
              look: "bars",
              points: per(({ ok, ended }) => (ended === 0 ? undefined : (ok * 100) / ended)),
            },
          ]}
        />
        {page.diagram !== undefined && (
          <>
            <Chart
              {...common}
              title="messages"
              unit="per second"
              series={[
                {
                  name: "sent",
                  cls: "one",
                  look: "steps",
                  points: per(({ messages, fromUs, toUs }) => (messages * 1_000_000) / (toUs - fromUs)),
                },
                {
                  name: "lost or cut off",
                  cls: "two",
                  look: "steps",
                  points: per(({ lost, fromUs, toUs }) => (lost * 1_000_000) / (toUs - fromUs)),
                },
              ]}
            />
            <Chart
              {...common}
              title="messages per response"
              unit="messages"
              series={[
                {
                  name: "messages",
                  cls: "one",
                  look: "bars",
                  points: per(({ messages, ok }) => (ok === 0 ? undefined : messages / ok)),
                },
              ]}
            />
          </>
        )}
        {slots.some(({ retries, redirects }) => retries + redirects > 0) && (
          <Chart
            {...common}
            title="retries"
            unit="times"
            series={[
              {
                name: "to any server",
                cls: "one",
                look: "bars",
                points: per(({ retries }) => retries || undefined),
              },
              { name: "redirected", cls: "two", look: "dots", points: per(({ redirects }) => redirects || undefined) },
            ]}
          />
        )}
        {[...gauges].map(([name, all]) => (
          <Chart
            key={name}
            {...common}
            title={name}
            unit="as reported by nodes"
            series={[...Map.groupBy(all, ({ node }) => node)].map(([node, own], i) => ({
              name: node,
              cls: ["one", "two", "three"][i % 3]!,
              look: "dots",
              points: own.map(({ atUs, value }) => ({ atUs, value })),
            }))}
          />
        ))}
      </div>
      {page.held !== undefined && <Holders held={page.held} faults={faults} endUs={endUs} />}
      {silent.length > 0 && (
        <p>
          Outages (operations were open, but none got a response):{" "}
          {silent.map(({ fromUs, toUs }) => formatPeriod(fromUs, toUs)).join("; ")}.
        </p>
      )}
      {rates.length > 0 && (
        <details>
          <summary>how often each fact was stated</summary>
          <dl class="figures">
            {rates.map(([name, times]) => (
              <Figure key={name} name={name} value={String(times)} />
            ))}
          </dl>
        </details>
      )}
    </section>
  );
}

function Figure({ name, value }: { readonly name: string; readonly value: string }): JSX.Element {
  return (
    <div>
      <dt>{name}</dt>
      <dd>{value}</dd>
    </div>
  );
}
