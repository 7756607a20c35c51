/** An example checker: a counter must stay small. */

import { type Checker, valid } from "../checker.ts";

export const staysSmall: Checker = {
  name: "stays-small",
  demands: "No read returns more than 3.",
  judge({ history }) {
    const place = history.findIndex(({ input, output }) => input.f === "read" && Number(output) > 3);
    if (place < 0) return valid;
    const { client, output, returnedAtUs: atUs } = history[place]!;
    const sentence = `${client} read ${output}, which is more than 3`;
    const violation = { family: "checker", check: "stays-small", sentence, code: "too-large", atUs } as const;
    return { verdict: "invalid", violation, evidence: () => ({ core: [place] }) };
  },
};
