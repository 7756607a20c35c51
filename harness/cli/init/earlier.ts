/** Keeps what an earlier `init` has learned when a later one runs out of time. */

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { Learned } from "../../web/learner/learn.ts";
import { usersText } from "./generated.ts";
import { filesOf } from "./server.ts";

export interface Lessons extends Pick<Learned, "fields" | "skip"> {
  readonly hasTwoNodes: boolean;
}

/** Reads the files that `init` is about to replace. Those that the user has changed are kept anyway. */
export function earlierLessons(project: string, name: string): Lessons {
  const [app, scenario] = filesOf(name)
    .map((file) => join(project, file))
    .map((path) =>
      existsSync(path) && usersText(path) === undefined ? readFileSync(path, "utf8").replaceAll("\r\n", "\n") : "",
    );
  const { workload, cases } = Object(parse(scenario!));
  return {
    fields: /^(?: {2}\/\/.*\n)* {2}async login\((?:.*\n)*?(?=\}\);)/m.exec(app!)?.[0] ?? "",
    skip: workload?.api?.skip ?? [],
    hasTwoNodes: cases?.["two-nodes"]?.nodes?.api === 2,
  };
}

/** Learning that ended before it had signed in again counts as failed, since its requests were denied only for that reason. */
export function withEarlierLessons(learned: Learned, { fields, skip }: Lessons): Learned {
  const { endedBefore } = learned;
  if (endedBefore === undefined) return learned;
  if (endedBefore === "log-in" && fields !== "") return { ...learned, needed: learned.needed.slice(0, 1), hasFailed: true };
  return {
    ...learned,
    fields: endedBefore === "last-round" ? learned.fields : fields || learned.fields,
    skip: [...new Set([...skip, ...learned.skip])],
  };
}
