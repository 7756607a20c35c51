/** The README's first example is what its command prints. That builds etcd 3.5.4 from the Go proxy. `npm run docs` rewrites the example. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { environment } from "../../testing/command.ts";
import { expectShown, readPage } from "../../testing/transcripts.ts";

/** The violation, the power cut with its loss, the response that was already on its way, and the size. */
function excerptOf(output: string): string {
  const story = /^ {4}\S.* is violated \(seed[\s\S]*?^ {4}size .*/m.exec(output)![0].replace(/^ {4}/gm, "");
  const headline = story.slice(0, story.indexOf("\n\n"));
  const powerCut = /^.* loses power.*(?:\n {10}.*)*/m.exec(story)!;
  const response = /^.* write .* -> ok.*(?:\n {10}.*)*/m.exec(story.slice(powerCut.index))![0];
  const withoutStack = powerCut[0].replace(/\n +- during .*(?:\n +[^ -].*)*/, "");
  return [headline, "...", withoutStack, "...", response, "...", story.split("\n").at(-1)].join("\n");
}

it("finds etcd's lost write, as the README shows it", () => {
  expect(readPage("README.md")).toContain("`npm run bench:etcd -- 3.5.4 --bail`");
  const options = { cwd: join(import.meta.dirname, "../../../.."), encoding: "utf8", env: environment } as const;
  const output = execFileSync(
    process.execPath,
    ["dist/harness/dev/corpus/runner/main.js", "bench:etcd", "3.5.4", "--bail"],
    options,
  );
  const excerpt = excerptOf(output);
  expect(excerpt).toMatch(/\.wal\s.*(?:never|not yet) synced; lost/);
  expectShown("README.md", "etcd", excerpt);
}, 1_200_000);
