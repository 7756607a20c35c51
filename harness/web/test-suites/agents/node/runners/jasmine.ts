/** Follows Jasmine, and jest-jasmine2, the default runner of jest before version 27, which sends no events to the test environment. */

import { fileURLToPath } from "node:url";
import { onAssignment } from "../hooks.ts";
import { settings } from "../link.ts";
import { isFileSelected, reportFile, testBegan, testEnded, testOf } from "./tests.ts";

interface Result {
  readonly description: string;
  readonly status?: string;
  /** From Jasmine 4.5 on. */
  readonly filename?: string;
}

interface Jasmine {
  /** Only under jest. */
  readonly testPath?: string;
  getEnv?(): { addReporter(reporter: object): void; configure(options: object): void };
}

const pathOf = ({ filename }: Pick<Result, "filename">): string | undefined =>
  filename?.startsWith("file:") ? fileURLToPath(filename) : filename;

function selectFiles(jasmine: Jasmine | undefined): void {
  if (settings.only === undefined || jasmine?.testPath !== undefined) return;
  const specFilter = (spec: Pick<Result, "filename">): boolean => spec.filename === undefined || isFileSelected(pathOf(spec)!);
  jasmine?.getEnv?.().configure({ specFilter });
}

/** `sandbox`: the global object, under jest that of one test file. */
export function followJasmine(sandbox: object): void {
  const titles: string[] = [];
  // Specs run one at a time, and each event has a copy of the result, which therefore cannot serve as their key.
  const spec = {};
  onAssignment<Jasmine | undefined>(sandbox, "jasmine", (jasmine) => {
    selectFiles(jasmine);
    jasmine?.getEnv?.().addReporter({
      jasmineStarted: () => reportFile(jasmine.testPath),
      suiteStarted: ({ description }: Result) => void titles.push(description),
      suiteDone: () => void titles.pop(),
      specStarted: (result: Result) =>
        testBegan(spec, testOf(jasmine.testPath ?? pathOf(result), [...titles, result.description].filter(Boolean))),
      specDone: (result: Result) => testEnded(spec, result.status === "failed"),
    });
  });
}

export function followJasmineCommand(): void {
  if (/\/jasmine(?:\.js)?$/.test(process.argv[1] ?? "")) followJasmine(globalThis);
}
