/** The sockets of format 4 keep their results. The hashes are those of version 0.7.0, and must not be regenerated. */

import { expect, it } from "vitest";
import { hashText } from "../../../sim/core/chance.ts";
import { buildProbes, simulate } from "./testing/hosted.ts";

const probes = "unix tcp udp udp-errors tcp-ports unix-stream unix-datagram unix-seqpacket options readiness backpressure names";

it("random sequences of calls give the results that they gave in format 4", async () => {
  const program = await buildProbes();
  const hashes: Record<string, number> = {};
  for (const probe of probes.split(" ")) {
    const { lines } = simulate(program, { a: [probe, "/data", "1", "10", "120"] }, { format: 4 });
    hashes[probe] = hashText(lines("a").join("\n"));
  }
  expect(hashes).toMatchInlineSnapshot(`
    {
      "backpressure": 1304236717,
      "names": -743186919,
      "options": -1133207936,
      "readiness": 1935731026,
      "tcp": 839048587,
      "tcp-ports": -1579398086,
      "udp": -588411275,
      "udp-errors": -1019600673,
      "unix": -1753454014,
      "unix-datagram": 1486146337,
      "unix-seqpacket": -656944040,
      "unix-stream": -818873407,
    }
  `);
});
