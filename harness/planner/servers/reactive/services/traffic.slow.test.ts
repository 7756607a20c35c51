/** Tests the notes on the traffic of a stack with BusyBox, each with a correct twin. */

import { describe, expect, it } from "vitest";
import { composeProject, script } from "../../../../hosts/containers/common/testing/compose-project.ts";

const own = composeProject();

const daemon = (lines: string): object => script(`trap 'exit 0' TERM; (${lines}) & wait`, { restart: "always" });
const ask = "nc -w 1 db 7000 </dev/null | grep -q hi";

/** The first seed disrupts db. `handler` runs in each request. */
async function run(handler: string, worker: string) {
  const respond = `while read line && [ \${#line} -gt 1 ]; do :; done; ${handler} && printf "HTTP/1.0 200 OK\\r\\n\\r\\n"`;
  const services = {
    db: daemon("nc -ll -p 7000 -e echo hi"),
    web: daemon(`nc -ll -p 80 -e sh -c '${respond}'`),
    worker: daemon(`until ${ask}; do sleep 1; done; ${worker}; sleep 9999`),
    job: script("true"),
    mail: daemon("nc -ll -p 25 -e true"),
  };
  own.describe(
    { services },
    {
      compose: { file: "./compose.yaml", unharmed: ["mail"] },
      connect: "http://web/",
      workload: { requests: { operations: 10, within: "2s" } },
      supports: ["persistence", "failover"],
      faults: ["tolerated"],
    },
  );
  const { status, said } = await own.seedquake();
  expect(status, said).toBe(said.includes("worker stopped talking") ? 3 : 0);
  const [{ notes, metrics }] = JSON.parse(own.read("reports/summary.json")).campaigns;
  const rows: { service: string; unreached?: object; requests?: { sent: number } }[] = metrics.search.disruptions;
  return { said: said.replace(/\s+/g, " "), notes: notes.join("\n"), rows };
}

describe("the result of a service", () => {
  it("names a database that the URL skips, and a worker that has given up", async () => {
    const { said, notes, rows } = await run("true", `while ${ask}; do sleep 2; done`);
    expect(said).toContain("caused no traffic to db that differed from the background traffic");
    expect(said).toMatch(/worker stopped talking to db.*seed 1: no data in .* after "db: /);
    expect(said).toContain(", but worker stopped talking to db");
    expect(said).toContain("{ code: unchecked-work, at: worker }");
    expect(said).toMatch(/not tested: lost writes and background work, because .* not tested: disruptions of mail, because/);
    const replayed = await own.seedquake("replay s.yaml --seed 1");
    expect([replayed.status, replayed.said]).toEqual([3, expect.stringContaining("unknown: worker fell silent")]);
    expect(own.read("reports/s-1.replay/story.txt")).toContain("worker fell silent");
    expect([...new Set(rows.map(({ service }) => service))]).toEqual(["db", "worker", "web"]);
    expect(rows[0]!.unreached).toMatchObject({ hasOtherTraffic: true });
    expect(notes).toContain("`supports: [failover]`, because each disrupted server");
    expect(notes).not.toMatch(/membership|damaged|leader|no invariant/);
  });

  it("has neither warning if the URL uses it, and the worker backs off", async () => {
    const { said, notes } = await run(ask, `while :; do ${ask} || sleep 20; sleep 2; done`);
    expect(notes).not.toMatch(/no traffic|stopped talking/);
    expect(said).toContain("not tested: lost writes and background work, disruptions of mail,");
  });

  it("does not blame a cache that gets warm during the run", async () => {
    const count = "read n </tmp/n; echo $((n + 1)) >/tmp/n";
    const { notes, rows } = await run(`${count}; [ $((n)) -gt 250 ] || ${ask} || :`, ":");
    // The silence has extended a row.
    expect(Math.max(...rows.map(({ requests }) => requests?.sent ?? 0))).toBeGreaterThan(240);
    expect(notes).not.toContain("stopped talking");
  });
});
