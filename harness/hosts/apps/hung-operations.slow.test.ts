/** A Linux server that never responds to one kind of operation, and its twins. */

import { expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, run } = project();

write(
  "server.pl",
  `socket(L, 2, 1, 0); bind(L, pack("S n x12", 2, 7000)); listen(L, 50);
  $SIG{CHLD} = "IGNORE";
  while (accept(my $link, L)) {
    sysread($link, my $line, 999) or next;
    my ($f, $key, $value) = split " ", $line;
    $values{$key} = $value if $f eq "write";
    if ($f ne "cas") { syswrite($link, $values{$key} // "null") }
    elsif ($ENV{CAS} eq "ignores") { push @held, $link }
    elsif (!fork) { sleep 5 if $ENV{CAS} eq "delays"; syswrite($link, "no"); exit }
  }`,
);
write(
  "s.app.js",
  `import { once } from "node:events";
  import { connect } from "node:net";
  import { defineApp, NotDone } from "seedquake/app";
  export default defineApp({
    roles: { db: { executable: "perl", args: ["server.pl"], files: ["./server.pl"], ports: { tcp: 7000 }, env: (node) => ({ CAS: node.env.CAS }) } },
    async operate({ f, key = "x", value }, { signal }) {
      const link = connect({ host: "db", port: 7000, signal });
      link.write([f, key, value].join(" "));
      const text = String(await once(link, "data").finally(() => link.destroy()));
      if (text === "no") throw new NotDone("no cas");
      return f === "read" ? JSON.parse(text) : null;
    },
  });`,
);

it.each([
  ["ignores", "", 1],
  ["ignores", "allow: [{ code: hung-operation, at: cas }]", 0],
  ["delays", "", 0],
  ["refuses", "", 0],
])("judges a server that %s every cas, with %j", async (response, more, expected) => {
  const workload = "workload: { register: { operations: 30, within: 10s } }";
  const scenario = write("s.yaml", "app: ./s.app.js", `env: { CAS: ${response} }`, workload, more);
  const { status, said } = await run(scenario, "--runs", "1", "--shrink", "none", "--workers", "1");
  expect(status, said).toBe(expected);
  expect(said.includes('no operation "cas" ever got a response'), said).toBe(response === "ignores");
});
