import { expect, it, vi } from "vitest";
import { Secrets } from "../../../text/secrets.ts";
import { restartPolicyOf } from "../../containers/compose/restart-policy.ts";
import { maskedCrash } from "../../machine/printed.ts";
import { cannotRecover, starts } from "../../machine/restart-invariant.ts";
import { Restarts, stayingDown } from "./restarts.ts";

type Service = Parameters<typeof restartPolicyOf>[0];

/** Returns the waits after up to 12 exits in a row, in ms. */
function delaysOf(service: Service, { code = 1, uptimeMs = 50, isPremature = false } = {}, restarts = new Restarts()): number[] {
  const delays: number[] = [];
  const ended = { code, uptimeMs, hasListened: true, wasTerminating: false };
  restarts.onStart(isPremature);
  while (delays.length < 12) {
    const { delayMs } = restarts.onExit(restartPolicyOf(service), ended, { isStarting: false, missesPeer: true });
    if (delayMs === undefined) break;
    delays.push(delayMs);
    restarts.onDue();
    restarts.onStart(false);
  }
  return delays;
}

it.each<[Service, number, number]>([
  [{}, 0, 0],
  [{ restart: "no" }, 0, 0],
  [{ restart: "on-failure" }, 0, 12],
  [{ restart: "on-failure:3" }, 0, 3],
  [{ restart: "always" }, 12, 12],
  [{ restart: "unless-stopped" }, 12, 12],
  [{ restart: "always", deploy: { restart_policy: { condition: "none" } } }, 0, 0],
  [{ deploy: { restart_policy: { condition: "on-failure", max_attempts: 2 } } }, 0, 2],
  [{ restart: "always", deploy: { restart_policy: {} } }, 0, 0],
  [{ deploy: { restart_policy: { condition: "any" } } }, 12, 12],
])("restarts %j after code 0 and after code 1", (service, ...counts) => {
  expect([0, 1].map((code) => delaysOf(service, { code }).length)).toEqual(counts);
});

it("doubles the wait up to a minute, unless the container has run for 10 s", () => {
  expect(delaysOf({ restart: "always" }).slice(8)).toEqual([25_600, 51_200, 60_000, 60_000]);
  expect(new Set(delaysOf({ restart: "always" }, { uptimeMs: 10_000 }))).toEqual(new Set([100]));
});

it("is reset when a fault starts the container", () => {
  const restarts = new Restarts();
  delaysOf({ restart: "on-failure:2" }, {}, restarts);
  expect(delaysOf({ restart: "on-failure:2" }, {}, restarts)).toEqual([100, 200]);
});

it("repeats a start that seedquake made too early, and judges the next one", () => {
  expect(delaysOf({}, { isPremature: true })).toEqual([1_000]);
  expect(delaysOf({ restart: "on-failure:1" }, { isPremature: true })).toEqual([100, 1_000, 2_000]);
});

it("quotes a crash with the names of services, and without credentials", () => {
  const { mask } = new Secrets([{ USER: "postgres", PASSWORD: "warehouse" }], { names: ["postgres"] });
  const crash = maskedCrash({ message: "an Error", printed: "postgres rejects warehouse", sourceLine: undefined }, mask);
  const failure = stayingDown(restartPolicyOf({}), { code: 1, crash }, undefined);
  const fail = vi.fn();
  starts.monitor({} as never, fail as never).facts![cannotRecover]!(failure as never, { node: "web" } as never);
  expect(fail.mock.calls[0]![0]).toContain("printed: postgres rejects $PASSWORD");
});
