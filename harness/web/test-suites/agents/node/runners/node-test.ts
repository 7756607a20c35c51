/** Follows node:test. It has no events inside a test's process, so this hooks its class of tests, which extends `AsyncResource`. */

import { AsyncResource } from "node:async_hooks";
import { resolve } from "node:path";
import { onInheritorAssignment, wrap } from "../hooks.ts";
import { openLink } from "../link.ts";
import { isFileSelected, isSelected, reportFile, testBegan, testEnded, testOf } from "./tests.ts";

interface NodeTest {
  readonly name: string;
  readonly parent: NodeTest | null;
  readonly activeSubtests: number;
  readonly passed: boolean;
  readonly skipped: boolean;
  readonly isTodo: boolean;
  readonly error?: { readonly failureType?: string } | null;
  fn: () => void;
  skip(): void;
}

const titlesOf = ({ name, parent }: NodeTest): string[] => (parent === null ? [] : [...titlesOf(parent), name]);

function skip(unselected: NodeTest): void {
  unselected.skip();
  unselected.fn = () => {};
}

function follow(prototype: object): void {
  const path = process.argv[1];
  let isFileReported = false;
  // The root's subtests are the files in the process that starts them, and run one at a time in any other.
  wrap<NodeTest>(prototype, "hasConcurrency", (test, _, call) => (test.parent === null ? test.activeSubtests === 0 : call()));
  wrap<NodeTest>(prototype, "run", (test, _, call) => {
    const kind = test.constructor.name;
    if (kind === "FileTest") {
      // This process has the timeout of a whole file, so it must be paused too.
      openLink();
      if (!isFileSelected(resolve(test.name))) skip(test);
    } else if (kind === "TestHook" && !isFileReported) reportFile(path);
    else if (kind === "Test" && test.parent !== null && !test.skipped) {
      const named = testOf(path, titlesOf(test));
      if (isSelected(named)) testBegan(test, named);
      else skip(test);
    }
    isFileReported = true;
    return call();
  });
  wrap<NodeTest>(prototype, "postRun", (test, _, call) => {
    testEnded(test, !test.passed && !test.isTodo);
    if (test.constructor.name === "Suite" && test.error?.failureType === "hookFailed") reportFile(path, true);
    return call();
  });
}

export function followNodeTest(): void {
  const stop = onInheritorAssignment(AsyncResource.prototype, "subtests", (test) => {
    if (test.constructor.name !== "Test" || !("postRun" in test)) return;
    stop();
    follow(Object.getPrototypeOf(test));
  });
}
