/** Follows jest through its runner and its test environment, which both live outside the sandbox. */

import { mayBeDisturbed } from "../context.ts";
import { useSandbox } from "../fake-timers.ts";
import { onRequire, wrap } from "../hooks.ts";
import { openLink } from "../link.ts";
import { followJasmine } from "./jasmine.ts";
import { fileLoading, isFileSelected, isSelected, reportFile, testBegan, testEnded, testOf } from "./tests.ts";

interface Block {
  readonly name: string;
  readonly parent?: Block;
  readonly errors?: readonly unknown[];
  mode?: string;
}

interface Event {
  readonly name: string;
  readonly test: Block;
  readonly runtimeGlobals?: { readonly expect: { getState(): { readonly testPath?: string } } };
}

interface Environment {
  readonly global: object;
  handleTestEvent?: (event: Event, state: { readonly unhandledErrors: readonly unknown[] }) => unknown;
}

interface Runner {
  _globalConfig: { readonly bail?: number; readonly maxWorkers: number };
}

type Class = { readonly prototype?: object } | undefined;

const patched = new WeakSet<object>();
let usesJasmine = false;

/** The root block has no name of the user's. */
const titlesOf = ({ name, parent }: Block): string[] => (parent === undefined ? [] : [...titlesOf(parent), name]);

function follow(environment: Environment): void {
  const own = environment.handleTestEvent;
  let globals: Event["runtimeGlobals"];
  let path: string | undefined;
  fileLoading();
  useSandbox(environment.global);
  if (usesJasmine) followJasmine(environment.global);
  environment.handleTestEvent = (event, state) => {
    const { name, test } = event;
    if (name === "setup") globals = event.runtimeGlobals;
    else if (name === "run_start") {
      path = globals?.expect.getState().testPath;
      reportFile(path);
    } else if (name === "test_start" && !isSelected(testOf(path, titlesOf(test)))) test.mode = "skip";
    // The first event of a test that is not skipped. Versions before 29.5 lack the former.
    else if (name === "test_started" || name === "test_fn_start") testBegan(test, testOf(path, titlesOf(test)));
    else if (name === "test_done") testEnded(test, test.errors!.length > 0);
    else if (name === "run_finish" && state.unhandledErrors.length > 0) reportFile(path, true);
    return own?.call(environment, event, state);
  };
}

/** The prototype of the module's default export, if it has this method and is seen for the first time. */
function newPrototypeWith(method: string, exports: unknown): object | undefined {
  const { prototype } = (exports as { readonly default?: Class } | undefined)?.default ?? (exports as Class) ?? {};
  if (prototype === undefined || !(method in prototype) || patched.has(prototype)) return undefined;
  patched.add(prototype);
  return prototype;
}

/** The scheduler's configuration is frozen. In watch mode it bails by interrupting the watcher, so that is claimed and then ignored. */
function liftBail(watcher: object): void {
  // The tests may run in a worker, and this process learns of attempts only if it is paused too.
  openLink();
  wrap(watcher, "isWatchMode", (_, __, call) => mayBeDisturbed() || call());
  wrap(watcher, "setState", (_, __, call) => (mayBeDisturbed() ? undefined : call()));
}

export function followJest(): void {
  onRequire(/jest-jasmine2/, () => {
    usesJasmine = true;
  });
  onRequire(/jest-environment-/, (exports) => {
    const prototype = newPrototypeWith("getVmContext", exports);
    if (prototype === undefined) return;
    wrap<Environment>(prototype, "getVmContext", (environment, _, call) => {
      if (!patched.has(environment)) follow(environment);
      patched.add(environment);
      return call();
    });
  });
  onRequire(/(?:^|\/)jest-runner(?:\/|$)/, (exports) => {
    const prototype = newPrototypeWith("runTests", exports);
    if (prototype === undefined) return;
    wrap<Runner, [{ readonly path: string }[], object]>(prototype, "runTests", (runner, [files, ...rest], call) => {
      if (runner._globalConfig.bail) liftBail(rest[0]);
      runner._globalConfig = { ...runner._globalConfig, maxWorkers: 1 };
      return call([files.filter(({ path }) => isFileSelected(path)), ...rest]);
    });
  });
}
