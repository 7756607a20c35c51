/** resubmit: whose requests may be sent twice, and of which protocols. */

import { expect, test } from "vitest";
import type { Cluster } from "./fault.ts";
import { resubmit } from "./resubmit.ts";

const cluster: Cluster = {
  servers: ["n1", "n2"].map((id) => ({ id, role: "server" })),
  clients: ["c1", "c2"],
  selectors: ["holder"],
  asking: { ownClients: false, once: true },
};

const problemOf = (value: string | number | string[], of: Cluster = cluster): string =>
  resubmit
    .check({ resubmit: value }, of)
    .map(({ message }) => message)
    .join("\n");

test("the requests of clients, in every way to name them", () => {
  for (const value of ["any", "one client", "all", "c2", "holder", 2, ["c1", "c2"]]) expect(problemOf(value)).toBe("");
  expect(
    `\n${[
      problemOf("n1"),
      problemOf("server"),
      problemOf("c3"),
      problemOf("minority"),
      problemOf(3),
      problemOf(["c1", "c1"]),
      problemOf("any", { ...cluster, clients: [] }),
      problemOf("any", { ...cluster, asking: { ownClients: true, once: true } }),
      problemOf("any", { ...cluster, asking: { ownClients: false, once: false } }),
    ].join("\n")}\n`,
  ).toMatchInlineSnapshot(`
    "
    n1 is a server, and requests are sent by clients; name a client
    n1 is a server, and requests are sent by clients; name a client
    "c3" is not a client or selector of this cluster; expected one of c1, c2, holder, any, all
    "minority" is not a client or selector of this cluster; expected one of c1, c2, holder, any, all
    3 clients cannot be chosen: this cluster has only 2; write 2 or less
    the node "c1" is listed twice; list it once
    there is no client in this cluster
    this protocol has its own clients, which decide when to retry, so resubmit does not apply; remove the item
    this protocol does not claim to deduplicate requests; remove the item, or write clients: { retry: true } if it does
    "
  `);
});
