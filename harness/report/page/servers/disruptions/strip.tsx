/** Draws the strip of a disruption: the clients' writes, and below them a lane for each server. */

import type { ComponentChildren, JSX } from "preact";
import type { Strip, StripServer, Writes } from "../../../../check/servers/strips.ts";
import type { PageDisruptions } from "../../../html/model.ts";
import { describePhase, describeStrip, secondsOf } from "../../../servers/words/strips.ts";
import { count } from "../../../words/text.ts";
import { percentOf, type Scale } from "./scale.ts";

interface Props {
  readonly strip: Strip;
  readonly scale: Scale;
}

/** The clients of an HTTP service send requests, and those of a store send writes. */
interface Kind {
  readonly isOfService: boolean;
}

const nounOf = (isOfService: boolean): string => (isOfService ? "request" : "write");

interface BarProps {
  readonly scale: Scale;
  readonly look: string;
  readonly fromMs: number;
  readonly toMs?: number;
  /** For the tooltip. */
  readonly what: string;
  /** It is shown only if it fits. */
  readonly label?: string | undefined;
}

function Bar({ scale, look, fromMs, toMs = fromMs, what, label }: BarProps): JSX.Element | null {
  if (fromMs > scale.toMs) return null;
  const left = percentOf(scale, fromMs);
  const style = { left: `${left}%`, width: `${percentOf(scale, toMs) - left}%` };
  const when = toMs === fromMs ? `at ${secondsOf(fromMs)}` : `from ${secondsOf(fromMs)} to ${secondsOf(toMs)}`;
  return (
    <i class={`bar ${look}`} style={style} title={`${what} ${when}`}>
      {label !== undefined && <b>{label}</b>}
    </i>
  );
}

interface LaneProps {
  readonly scale: Scale;
  readonly name: string;
  readonly look: string;
  readonly children: ComponentChildren;
}

function Lane({ scale, name, look, children }: LaneProps): JSX.Element {
  const longest = Math.max("999 lost".length, ...[...scale.names.values()].map(({ length }) => length));
  return (
    <div class={`strip-lane ${look}`}>
      <span style={{ width: `${longest + 1}ch` }} title={name}>
        {scale.names.get(name) ?? name}
      </span>
      <div class="track">{children}</div>
    </div>
  );
}

function total(writes: readonly Writes[]): number {
  return writes.reduce((sum, [, , own]) => sum + own, 0);
}

/** The lost writes have a lane of their own, since others may succeed or fail at the same time. */
function LostLane({ strip: { lost }, scale }: Props): JSX.Element {
  return (
    <Lane scale={scale} name={`${total(lost)} lost`} look="losses">
      {lost.map(([from, to, own], i) => (
        <Bar key={i} scale={scale} look="is-lost" fromMs={from} toMs={to} what={`${count(own, "lost write")}, acknowledged`} />
      ))}
    </Lane>
  );
}

function WritesLane({ strip: { ok, failed, outage }, scale, isOfService }: Props & Kind): JSX.Element {
  const noun = nounOf(isOfService);
  const marks = (writes: readonly Writes[], look: string, what: string): JSX.Element[] =>
    writes.map(([from, to, own], i) => <Bar key={i} scale={scale} look={look} fromMs={from} toMs={to} what={count(own, what)} />);
  return (
    <Lane scale={scale} name={`${noun}s`} look="writes">
      {outage && <Bar scale={scale} look="is-outage" fromMs={outage[0]} toMs={outage[1]} what="outage" label="outage" />}
      {marks(ok, "is-ok", `successful ${noun}`)}
      {marks(failed, "is-failed", `failed ${noun}`)}
    </Lane>
  );
}

function ServerLane({ strip, scale, server }: Props & { readonly server: StripServer }): JSX.Element {
  const { node, phases, faults } = server;
  return (
    <Lane scale={scale} name={node} look="of-server">
      {phases.map((phase, i) => {
        const { fromMs, state, isPrimary, isCutOff } = phase;
        const look = `is-${state}${isPrimary ? " is-primary" : ""}${isCutOff ? " is-cut-off" : ""}`;
        const text = describePhase(phase);
        const toMs = phases[i + 1]?.fromMs ?? strip.span[1];
        const end = isCutOff && toMs > scale.toMs && i + 1 < phases.length ? ` until ${secondsOf(toMs)} →` : "";
        const label = look === "is-ready" ? undefined : text + end;
        return <Bar key={i} scale={scale} look={look} fromMs={fromMs} toMs={toMs} what={`${node}: ${text}`} label={label} />;
      })}
      {faults.map(([atMs, fault], i) => (
        <Bar key={i} scale={scale} look="is-fault" fromMs={atMs} what={`${node}: ${fault}`} />
      ))}
    </Lane>
  );
}

export function StripView({ strip, scale, isOfService }: Props & Kind): JSX.Element {
  const { ok, failed, lost, servers } = strip;
  const counts = `${nounOf(isOfService)}s: ${total(ok)} successful, ${total(failed)} failed${lost.length > 0 ? `, ${total(lost)} lost` : ""}`;
  return (
    <div class="strip" role="img" aria-label={`${counts}. ${describeStrip(strip)}`}>
      <Lane scale={scale} name="" look="rules">
        {scale.ticksMs.map((ms) => (
          <i key={ms} class={ms === 0 ? "zero" : undefined} style={{ left: `${percentOf(scale, ms)}%` }} />
        ))}
      </Lane>
      <WritesLane isOfService={isOfService} strip={strip} scale={scale} />
      {lost.length > 0 && <LostLane strip={strip} scale={scale} />}
      {servers.map((server) => (
        <ServerLane key={server.node} strip={strip} scale={scale} server={server} />
      ))}
    </div>
  );
}

export function TimeAxis({ scale }: Pick<Props, "scale">): JSX.Element {
  return (
    <Lane scale={scale} name="" look="times">
      {scale.ticksMs.map((ms) => (
        <span key={ms} style={{ left: `${percentOf(scale, ms)}%` }}>
          {ms === 0 ? "fault" : `${ms / 1_000} s`}
        </span>
      ))}
    </Lane>
  );
}

const legend = [
  ["is-failed", "failed or timed out"],
  ["is-lost", "acknowledged, then lost"],
  ["is-outage", "the row's longest outage"],
  ["is-fault", "fault"],
  ["is-ready is-primary", "primary"],
  ["is-ready", "ready"],
  ["is-unready", "not ready"],
  ["is-down", "down or paused"],
  ["is-ready is-cut-off", "cut off from servers, not clients"],
] as const;

const looksOfStores = ["is-lost", "is-ready is-primary"];

export function StripLegend({ isOfService }: Kind): JSX.Element {
  const others = legend.filter(([look]) => !isOfService || !looksOfStores.includes(look));
  const entries = [["is-ok", `${nounOf(isOfService)} succeeded`], ...others];
  return (
    <ul class="strip-legend" aria-label="legend">
      {entries.map(([look, text]) => (
        <li key={look}>
          <span class="track">
            <i class={`bar ${look}`} />
          </span>
          {text}
        </li>
      ))}
    </ul>
  );
}

/** A reader needs these before the strips. */
export function ReadingNotes({ rows, isOfService }: Pick<PageDisruptions, "rows"> & Kind): JSX.Element {
  return (
    <p class="faint small">
      Rows are not independent: those of one seed follow each other in one run.
      {rows.some(({ hasLoss }) => hasLoss) &&
        " A row may lose writes that were acknowledged during an earlier row, which still shows 0."}
      <br />
      Marks thin out because clients {isOfService ? "send" : "write"} less often during a long wait. A server that is not ready by
      its probe or health check may still accept {nounOf(isOfService)}s.
    </p>
  );
}

export function StripNote(): JSX.Element {
  return (
    <p class="faint small">
      Each strip shows the worst sample of its row, and all have one time scale. A pod is ready when its probes say so, and any
      other server when it listens and has passed its health check, if it has one.
    </p>
  );
}
