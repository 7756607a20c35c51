/** Follows mocha through the events of its runner. */

import { EventEmitter } from "node:events";
import { stoppedMs } from "../clock.ts";
import { mayBeDisturbed } from "../context.ts";
import { onRequire, wrap } from "../hooks.ts";
import { settings } from "../link.ts";
import { isSelected, reportFile, testBegan, testEnded, testOf } from "./tests.ts";

interface Runnable {
  readonly type: "test" | "hook";
  readonly file?: string;
  readonly state?: string;
  titlePath(): string[];
}

interface Suite {
  readonly file?: string;
  tests: Runnable[];
  suites: Suite[];
  bail(isOn: boolean): unknown;
}

type Runner = EventEmitter & { readonly suite: Suite };

/** Returns whether any test is left. */
function removeUnselected(suite: Suite): boolean {
  suite.tests = suite.tests.filter((test) => isSelected(testOf(test.file, test.titlePath())));
  suite.suites = suite.suites.filter(removeUnselected);
  return suite.tests.length + suite.suites.length > 0;
}

function switchOffBail(suite: Suite): void {
  suite.bail(false);
  for (const inner of suite.suites) switchOffBail(inner);
}

/** Besides its timer, mocha compares the duration by the wall clock with the timeout. */
function omitPauses(runnable: Runnable): void {
  const beforeMs = stoppedMs();
  let durationMs: number | undefined;
  Object.defineProperty(runnable, "duration", {
    configurable: true,
    enumerable: true,
    get: () => durationMs,
    set(ms: number) {
      durationMs = Math.max(0, Math.round(ms - (stoppedMs() - beforeMs)));
    },
  });
}

function follow(runner: Runner): void {
  runner.prependListener("start", () => settings.only !== undefined && removeUnselected(runner.suite));
  runner.on("suite", ({ file }: Suite) => file !== undefined && reportFile(file));
  runner.on("hook", omitPauses);
  let current: Runnable | undefined;
  runner.on("test", (test: Runnable) => {
    current = test;
    omitPauses(test);
    testBegan(test, testOf(test.file, test.titlePath()));
  });
  for (const event of ["test end", "retry"]) runner.on(event, (test: Runnable) => testEnded(test, test.state === "failed"));
  runner.on("fail", (failed: Runnable) => {
    if (mayBeDisturbed()) switchOffBail(runner.suite);
    if (failed.type !== "hook") return;
    // A test whose hook has failed never ends.
    if (current !== undefined) testEnded(current, true);
    reportFile(failed.file, true);
  });
}

let isWaiting = false;

/** Newer versions are ES modules, which no hook of `require` sees. All versions subscribe to this event in the runner's constructor. */
function awaitRunner(): void {
  if (isWaiting) return;
  isWaiting = true;
  const undo = wrap<Runner>(EventEmitter.prototype, "on", (emitter, [event], call) => {
    if (event !== "test end" || !("runSuite" in emitter)) return call();
    undo();
    wrap<Runner>(Object.getPrototypeOf(emitter), "run", (runner, _, run) => {
      follow(runner);
      return run();
    });
    return call();
  });
}

export function followMocha(): void {
  onRequire(/^mocha$/, awaitRunner);
  if (!/\/_?mocha(?:\.js|\/lib\/cli\/cli(?:\.c?js)?)?$/.test(process.argv[1] ?? "")) return;
  awaitRunner();
  const args = process.argv.splice(2).filter((arg) => !/^(?:-p|--(?:no-)?parallel(?:=.*)?)$/.test(arg));
  process.argv.push("--no-parallel", ...args);
}
