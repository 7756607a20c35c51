/** The faults of a run, the parts that its violation needs, and its point of no return. */

import type { JSX } from "preact";
import type { RunPage } from "../../html/model.ts";
import { NoReturnFigure } from "../lost.tsx";
import { formatMoment, formatPeriod } from "../ui/time.ts";
import type { Session } from "./session.ts";

export function AnalysisView({ session: { report, select } }: { readonly session: Session }): JSX.Element {
  const { faults, necessity = [], noReturn, endUs } = report.page;
  return (
    <>
      {noReturn && <NoReturnFigure lost={noReturn} faults={faults} endUs={endUs} onStep={(event) => select({ event })} />}
      {necessity.length > 0 && <Needs necessity={necessity} />}
      {faults.length > 0 && <Faults faults={faults} />}
    </>
  );
}

function Needs({ necessity }: Required<Pick<RunPage, "necessity">>): JSX.Element {
  return (
    <div class="scroll">
      <table class="necessity">
        <caption>What the failure needs: the result of removing one part at a time</caption>
        <thead>
          <tr>
            <th scope="col">part</th>
            <th scope="col">what it is</th>
            <th scope="col">needed</th>
            <th scope="col">without it</th>
          </tr>
        </thead>
        <tbody>
          {necessity.map(({ part, what, needed: isNeeded, without }) => (
            <tr key={part}>
              <th scope="row">{part}</th>
              <td>{what}</td>
              <td>{isNeeded ? "yes" : "no"}</td>
              <td>{without}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Faults({ faults }: Pick<RunPage, "faults">): JSX.Element {
  return (
    <div class="scroll">
      <table class="necessity">
        <caption>The faults</caption>
        <thead>
          <tr>
            <th scope="col">fault</th>
            <th scope="col">what it is</th>
            <th scope="col">where</th>
            <th scope="col">when</th>
            <th scope="col">effects</th>
          </tr>
        </thead>
        <tbody>
          {faults.map(({ id, what, means, where, fromUs, toUs, effects }) => (
            <tr key={`${id} ${fromUs}`}>
              <th scope="row">{id}</th>
              <td>
                {what}
                {means !== undefined && <p class="faint">{means}</p>}
              </td>
              <td>{where}</td>
              <td>{toUs > fromUs ? formatPeriod(fromUs, toUs) : formatMoment(fromUs)}</td>
              <td>{effects}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
