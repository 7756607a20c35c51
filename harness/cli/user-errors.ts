/** Errors caused by the user's input. Their message is printed as it is; any other error is a bug in seedquake. */

import { BaselineError } from "../campaign/baseline/index.ts";
import { UnfinishedRunError } from "../campaign/executors/executor.ts";
import { QueueError } from "../campaign/queue/address.ts";
import { CodedError } from "../codes.ts";
import { HistoryFileError } from "../project/histories.ts";
import { LoadError } from "../project/load.ts";
import { UserModuleError } from "../project/user-bundle.ts";
import { WriteError } from "../project/write-file.ts";
import { SummaryError } from "../report/reporters/summary-schema.ts";
import { TrendError } from "../report/studies/trend.ts";
import { ReportError } from "../report/write.ts";
import { SecretError } from "../run/secrets.ts";
import { problemLine, ScenarioError } from "../scenario/index.ts";
import { NoSandboxError } from "../worlds/consent.ts";
import { complain } from "./terminal.ts";
import { UsageError } from "./usage.ts";

/** The errors of several files, which are reported together. */
export class UserErrors extends Error {
  readonly errors: readonly Error[];

  constructor(errors: readonly Error[]) {
    super(errors.map(({ message }) => message).join("\n"));
    this.errors = errors;
  }
}

const userErrors = [
  UserErrors,
  UsageError,
  LoadError,
  WriteError,
  UserModuleError,
  HistoryFileError,
  ScenarioError,
  ReportError,
  BaselineError,
  SummaryError,
  TrendError,
  UnfinishedRunError,
  QueueError,
  SecretError,
  NoSandboxError,
];

export function isUserError(error: unknown): error is Error {
  return userErrors.some((kind) => error instanceof kind);
}

/** Prints a user's error with the codes of its explanations. */
export function complainAbout(error: Error): void {
  if (error instanceof UserErrors) for (const one of error.errors) complainAbout(one);
  else if (error instanceof ScenarioError)
    for (const problem of error.problems) complain(problemLine(problem), ...(problem.code === undefined ? [] : [problem.code]));
  else complain(error.message, ...(error instanceof CodedError ? [error.code] : []));
}
