/** The table of steps against faults, for a scenario with the workload `jobs`. */

import type { JSX } from "preact";
import type { StepRow } from "../../../run/servers/metrics/step-faults.ts";
import { stepTable, stepTableTitle } from "../../servers/words/step-table.ts";

export function StepsSection({ name, rows }: { readonly name: string; readonly rows: readonly StepRow[] }): JSX.Element {
  const [heading, ...body] = stepTable(rows);
  return (
    <section aria-label={`Steps of ${name}`}>
      <h2>Steps of {name}</h2>
      <p class="faint">The {stepTableTitle}</p>
      <div class="scroll">
        <table class="necessity">
          <thead>
            <tr>
              {heading!.map((column) => (
                <th key={column} scope="col">
                  {column}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {body.map(([step, ...cells]) => (
              <tr key={step}>
                <th scope="row">{step}</th>
                {cells.map((cell, i) => (
                  <td key={heading![i + 1]} class={cell === "0" ? "never" : ""}>
                    {cell}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="faint">A dash stands for a fault that does not apply to the step.</p>
    </section>
  );
}
