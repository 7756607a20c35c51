/** The sections below the story: the faults, the parts that the violation needs, the point of no return, and the run's origin. */

import type { JSX } from "preact";
import type { RunPage } from "../../html/model.ts";
import { NoReturnFigure } from "../lost.tsx";
import { Copyable } from "./copy.tsx";
import { Fold } from "./fold.tsx";
import { formatMoment, formatPeriod } from "./time.ts";

interface Props {
  readonly page: RunPage;
  readonly onStep: (n: number) => void;
}

export function Parts({ page, onStep }: Props): JSX.Element {
  const { faults, necessity = [], commands, yaml, about, noReturn, endUs } = page;
  const needed = necessity.filter((part) => part.needed).length;
  return (
    <>
      {faults.length > 0 && page.diagram !== undefined && (
        <Fold id="faults" title="The faults" note={`${faults.length}`}>
          <Faults faults={faults} />
        </Fold>
      )}
      {necessity.length > 0 && (
        <Fold id="parts" title="What the failure needs" note={`${needed} of ${necessity.length} parts are needed`}>
          <div class="scroll">
            <table class="necessity">
              <caption>The result of removing one part at a time</caption>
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
        </Fold>
      )}
      {noReturn !== undefined && (
        <Fold id="lost" title="Point of no return" note={noReturn.sentence}>
          <NoReturnFigure lost={noReturn} faults={faults} endUs={endUs} onStep={onStep} />
        </Fold>
      )}
      {about.length > 0 && (
        <Fold id="about" title="This run">
          <dl>
            {about.map(([name, value]) => (
              <div key={name}>
                <dt>{name}</dt>
                <dd>{value}</dd>
              </div>
            ))}
          </dl>
          {commands.slice(1).map(({ what, command }) => (
            <div key={command} class="command">
              <h3>{what}</h3>
              <Copyable what={what} text={command} />
            </div>
          ))}
          {yaml !== undefined && (
            <>
              <h3>the scenario that repeats it (counterexample.yaml)</h3>
              <Copyable what="the scenario" text={yaml} block />
            </>
          )}
        </Fold>
      )}
    </>
  );
}

function Faults({ faults }: Pick<RunPage, "faults">): JSX.Element {
  return (
    <div class="scroll">
      <table class="necessity">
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
