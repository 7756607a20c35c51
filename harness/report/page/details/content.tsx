/** What an event carries: the fields of a message, HTTP as headers and a body, what a transaction wrote, or what a crash lost. */

import type { JSX } from "preact";
import type { Content } from "../../../sim/model/contents.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { orElse } from "../../../text/or-else.ts";
import { count, cut, formatData, visible } from "../../words/text.ts";
import { contentOf } from "../causes.ts";
import { rows } from "../describe.ts";
import { contentText, exchangeOf, type Payload, payloadOf } from "../payload.ts";
import type { Report } from "../run/report.ts";
import { formatPeriod } from "../ui/time.ts";

type Rows = readonly (readonly [name: string, value: string])[];

/** In characters. A longer name may wrap. */
const longestUnbroken = 22;

export function Fields({ list }: { readonly list: Rows }): JSX.Element {
  return (
    <table class="contents">
      <tbody>
        {list.map(([name, value], i) => (
          <tr key={i}>
            {name !== "" && (
              <th scope="row" class={name.length <= longestUnbroken ? "unbroken" : undefined}>
                {name}
              </th>
            )}
            <td colSpan={name === "" ? 2 : 1}>{value}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

const losses = {
  missing: "the name is gone",
  back: "the name exists again",
  replaced: "the name leads to an earlier file",
  lost: "writes are lost",
  torn: "a part of a write is left",
} as const;

function crashRows(crash: Extract<TraceRecord, { kind: "crash" }>): Rows {
  if (crash.losses !== undefined)
    return crash.losses.map(({ path, what, bytes }) => [
      visible(path),
      `${losses[what]}${bytes ? ` (${count(bytes, "byte")})` : ""}`,
    ]);
  return (crash.damaged ?? []).map((name) => [visible(name), crash.torn > 0 ? "writes are lost or torn" : losses.lost]);
}

function faultRows({ page }: Report, { id, atUs }: Extract<TraceRecord, { kind: "fault" }>): Rows {
  const own = page.faults.filter((fault) => fault.id === id);
  const band = own.findLast(({ fromUs }) => fromUs <= atUs) ?? own[0];
  if (band === undefined) return [];
  const { what, means, where, fromUs, toUs, effects } = band;
  const all = { fault: what, meaning: means, where, when: formatPeriod(fromUs, toUs), effects };
  return Object.entries(all).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)] as const]));
}

/** The contents of a record as names and values. The fields of TCP itself are left out. */
export function rowsOf(report: Report, record: TraceRecord): Rows {
  if (record.kind === "crash") return crashRows(record);
  if (record.kind === "fault") return faultRows(report, record);
  if ("tcp" in record && record.channel === "message")
    return (payloadOf(record)?.bodies ?? []).map((body) => ["", visible(body)]);
  const written: readonly Content[] | undefined = Object(record).contents;
  return written?.map((one) => [visible(one.place?.join(" / ") ?? ""), contentText(one) || "deleted"]) ?? rows(contentOf(record));
}

/** JSON gets a line for each value that does not fit beside its neighbours. Any other text keeps its own lines. */
function formatBody(body: string): string {
  const indented = (value: unknown, indent: string): string => {
    const short = JSON.stringify(value);
    if (typeof value !== "object" || value === null || short.length <= 48) return short;
    const isList = Array.isArray(value);
    const lines = Object.entries(value).map(
      ([key, inner]) => `${indent}  ${isList ? "" : `${JSON.stringify(key)}: `}${indented(inner, `${indent}  `)}`,
    );
    return `${isList ? "[" : "{"}\n${lines.join(",\n")}\n${indent}${isList ? "]" : "}"}`;
  };
  const value: unknown = orElse(() => JSON.parse(body), undefined);
  // Parsing may round a large number, so only a text that it keeps is laid out again.
  const text = JSON.stringify(value) === body ? indented(value, "") : body;
  return text.split(/\r?\n/).map(visible).join("\n");
}

function PayloadView({ payload: { firstLine, headers, bodies } }: { readonly payload: Payload }): JSX.Element {
  const title = firstLine === undefined ? "Data" : firstLine.startsWith("HTTP/") ? "Response" : "Request";
  return (
    <section class="payload" aria-label={title}>
      <h4>{title}</h4>
      {firstLine !== undefined && <p class="first-line">{visible(firstLine)}</p>}
      {bodies.map((body, i) => (
        <pre key={i} class="body">
          {formatBody(body)}
        </pre>
      ))}
      {headers.length > 0 && (
        <details open>
          <summary>{count(headers.length, "header")}</summary>
          <Fields list={headers.map(([name, value]) => [visible(name), visible(value)])} />
        </details>
      )}
    </section>
  );
}

const titles: Partial<Record<TraceRecord["kind"], string>> = { crash: "Lost on disk", fault: "Fault" };

interface Props {
  readonly report: Report;
  readonly record: TraceRecord;
  /** The segments of its operation, which include its own. */
  readonly segments: readonly TraceRecord[];
}

export function ContentView({ report, record, segments }: Props): JSX.Element | null {
  const { request, response } = exchangeOf(report.view, record);
  const payloads = (segments.length > 0 ? segments : [record, response, request]).flatMap((one) => (one && payloadOf(one)) ?? []);
  if (payloads.length > 0)
    return (
      <>
        {payloads.map((payload, i) => (
          <PayloadView key={i} payload={payload} />
        ))}
      </>
    );
  const list = rowsOf(report, record);
  if (list.length === 0) return null;
  return (
    <section class="content">
      <h4>{titles[record.kind] ?? ("channel" in record ? "Message" : "Content")}</h4>
      <Fields list={list} />
      {record.kind === "send" && record.meant !== undefined && <p>Before the fault: {cut(formatData(record.meant), 2_000)}</p>}
    </section>
  );
}
