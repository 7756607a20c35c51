import {
  appendFileSync,
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { Suite } from "../campaign/campaign.ts";
import { pageIn } from "./html/document.ts";
import type { OtherReport } from "./html/model.ts";
import type { MissingPart } from "./missing.ts";
import { reportedFailures, reportedRun } from "./reported-run.ts";
import type { Setting } from "./reporter.ts";
import { failure, run, scenario, setting, suite, valid, violated } from "./testing/sample.ts";
import { ensureWritable, ReportError, writeCounterexample, writeReports, writeRun } from "./write.ts";

const folder = "mutants-raft-local-reads-408";
let home: string;
let out: string;
beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), "seedquake-report-"));
  out = join(home, "deep", "reports");
});
afterEach(() => rmSync(home, { recursive: true }));

/** Every file below a folder with its text: what a reader could meet. */
function everything(path: string): Record<string, string> {
  if (!existsSync(path)) return {};
  return Object.fromEntries(
    readdirSync(path, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => [
        join(entry.parentPath, entry.name).slice(path.length + 1),
        readFileSync(join(entry.parentPath, entry.name), "utf8"),
      ]),
  );
}

const other: Suite = {
  ...suite,
  baseSeed: 7,
  campaigns: [valid, { ...violated, reason: "later", failures: [{ ...failure, shrinkRuns: 1 }] }],
};

describe("writing reports", () => {
  it("writes a counterexample ahead of its report, and keeps the user's files in its folder", () => {
    writeReports(out, suite, setting);
    writeFileSync(join(out, folder, "notes.txt"), "mine");
    const whole = everything(out);
    writeCounterexample(out, reportedFailures(suite.campaigns).get(failure)!, setting);
    expect(readdirSync(join(out, folder)).sort()).toEqual([".checksums", "counterexample.yaml", "notes.txt", "trace.jsonl"]);
    writeReports(out, suite, setting);
    expect(everything(out)).toEqual(whole);
  });

  it("writes the summaries, and a folder for each failure", () => {
    const paths = writeReports(out, suite, setting);
    expect(Object.keys(everything(out)).sort()).toEqual([
      "index.html",
      "junit.xml",
      ...[
        ".checksums",
        "counterexample.yaml",
        "dashboard.json",
        "failure.json",
        "history.jsonl",
        "metrics.om",
        "report.html",
        "run.log",
        "story.txt",
        "timeline.txt",
        "trace.jsonl",
        "traces.json",
      ].map((name) => `${folder}/${name}`),
      "summary.json",
      "summary.md",
    ]);
    expect(paths).toEqual([folder, "junit.xml", "summary.md", "index.html", "summary.json"].map((name) => join(out, name)));
  });

  it("says in every report that a failure is not minimal, and how to continue shrinking", () => {
    writeReports(out, { ...suite, campaigns: [{ ...violated, failures: [{ ...failure, minimal: false }] }] }, setting);
    const files = everything(out);
    const command = `npx seedquake run ${setting.out}/${folder}/counterexample.yaml`;
    for (const name of ["summary.md", "junit.xml", `${folder}/story.txt`, `${folder}/timeline.txt`])
      expect(files[name], name).toContain("212 runs (not minimal: shrinking was stopped early)");
    for (const name of ["summary.md", "junit.xml", `${folder}/report.html`]) expect(files[name], name).toContain(command);
    expect(files[`${folder}/story.txt`]).toContain("to continue, pass the counterexample.yaml in this folder to `seedquake run`");
  });

  it("writes the same bytes again, in the place of the older ones, and leaves nothing else behind", () => {
    writeReports(out, suite, setting);
    const first = everything(out);
    writeReports(out, other, setting);
    expect(everything(out)).not.toEqual(first);
    writeReports(out, suite, setting);
    expect(everything(out)).toEqual(first);
    expect(readdirSync(out).sort()).toEqual(["index.html", "junit.xml", folder, "summary.json", "summary.md"].sort());
  });

  it("drops from a folder what an older report had in it, and keeps what the user has put there", () => {
    writeReports(out, suite, setting);
    const before = everything(join(out, folder));
    const own = { "notes.txt": "my notes", "logs/notes.md": "more notes", "logs/mine.log": "my log" };
    mkdirSync(join(out, folder, "logs"));
    const trace = '{"n":1,"atUs":0,"node":"n1","kind":"log","message":"old"}\n';
    for (const [name, text] of Object.entries({ ...own, "logs/n1.log": "old\n", "trace.jsonl": trace }))
      writeFileSync(join(out, folder, name), text);
    writeReports(out, suite, setting);
    expect(everything(join(out, folder))).toEqual({ ...before, ...own });
  });

  it("replaces the logs of real processes, and keeps one that the user has edited under another name", () => {
    const write = () => join(writeRun(out, reportedRun({ ...scenario, live: true }, run), setting), "logs");
    const before = everything(write());
    expect(everything(write())).toEqual(before);
    writeFileSync(join(write(), "n1.log"), "with my remarks");
    expect(everything(write())).toEqual({ ...before, "n1.log.1": "with my remarks" });
  });

  it("writes one run that was asked for by its seed, also a valid one", () => {
    const { violation: _none, ...rest } = run;
    const path = writeRun(out, reportedRun(scenario, { ...rest, verdict: "valid" }), setting);
    expect(path).toBe(join(out, folder));
    expect(readdirSync(path).sort()).toEqual([
      ".checksums",
      "dashboard.json",
      "history.jsonl",
      "metrics.om",
      "report.html",
      "run.log",
      "story.txt",
      "timeline.txt",
      "trace.jsonl",
      "traces.json",
    ]);
  });
});

describe("a folder that the user may have edited", () => {
  const reported = reportedFailures(suite.campaigns).get(failure)!;
  const changes = {
    "an edited counterexample": () => appendFileSync(join(out, folder, "counterexample.yaml"), "# mine\n"),
    "an edited story": () => appendFileSync(join(out, folder, "story.txt"), "mine\n"),
    "no checksums": () => rmSync(join(out, folder, ".checksums")),
  };

  it.each(Object.entries(changes))("stays as it is with %s, and the reports name the new folder", (_, change) => {
    writeReports(out, suite, setting);
    change();
    const before = everything(join(out, folder));
    const said = new Set<string>();
    const how: Setting = { ...setting, onKeptFolder: (kept, now) => void said.add(`${kept} ${now}`) };
    writeCounterexample(out, reported, how);
    expect(writeRun(out, reported, how)).toBe(join(out, `${folder}.2`));
    writeReports(out, other, how);
    expect(everything(join(out, folder))).toEqual(before);
    expect(
      readdirSync(out)
        .filter((name) => name.startsWith(folder))
        .sort(),
    ).toEqual([folder, `${folder}.2`]);
    for (const file of ["summary.json", "summary.md", "junit.xml", `${folder}.2/failure.json`])
      expect(readFileSync(join(out, file), "utf8")).toContain(`${folder}.2/counterexample.yaml`);
    expect([...said]).toEqual([`${folder} ${folder}.2`]);
  });

  it("is replaced if only the line ends have changed, or a file was deleted", () => {
    writeReports(out, suite, setting);
    const path = join(out, folder, "counterexample.yaml");
    writeFileSync(path, readFileSync(path, "utf8").replaceAll("\n", "\r\n"));
    rmSync(join(out, folder, "story.txt"));
    expect(writeRun(out, reported, setting)).toBe(join(out, folder));
  });
});

describe("a part that cannot be made", () => {
  it("leaves the rest of the report as it is, and is named in the summary", () => {
    const missing: MissingPart[] = [];
    const lacking: Setting = {
      ...setting,
      missing,
      yaml: () => {
        throw new TypeError("no such fault");
      },
    };
    writeReports(out, suite, lacking);
    const files = readdirSync(join(out, folder));
    expect(files).not.toContain("counterexample.yaml");
    expect(files).toContain("story.txt");
    expect(missing.map(({ part }) => part)).toEqual([`${folder}/counterexample.yaml`, `${folder}/report.html, yaml`]);
    expect(JSON.parse(readFileSync(join(out, "summary.json"), "utf8"))).toMatchObject({
      missing: [{ part: `${folder}/counterexample.yaml`, error: "TypeError: no such fault" }, {}],
    });
    expect(readFileSync(join(out, "summary.md"), "utf8")).toContain("could not be written");
  });
});

describe("index.html", () => {
  const listed = (): readonly OtherReport[] => {
    const page = pageIn(readFileSync(join(out, "index.html"), "utf8"));
    return page?.page === "suite" ? (page.others ?? []) : [];
  };

  it("lists what earlier commands left in the folder, after a run and after a replay", () => {
    writeReports(out, suite, setting);
    expect(listed()).toEqual([]);
    writeReports(out, { ...suite, campaigns: [] }, setting);
    expect(listed()).toMatchObject([{ folder, title: expect.stringContaining("seed 408"), check: "linearizable" }]);
    const replayed = writeRun(out, reportedRun(scenario, { ...run, seed: 7 }), setting);
    expect(new Set(listed().map((other) => other.folder))).toEqual(new Set([folder, basename(replayed)]));
  });
});

describe("a write that fails", () => {
  /** The folder must be unchanged afterwards, byte by byte, with no extra files. */
  function leavesAllAsItWas(action: () => void, message: RegExp): void {
    const before = everything(home);
    const names = readdirSync(out).sort();
    expect(action).toThrow(message);
    expect(everything(home)).toEqual(before);
    expect(readdirSync(out).sort()).toEqual(names);
  }

  it("half-way through the rendering leaves the older report whole", () => {
    writeReports(out, suite, setting);
    let calls = 0;
    const breaking = {
      ...setting,
      words: (name: string) => {
        if (++calls > 2) throw new Error("a reporter broke");
        return setting.words(name);
      },
    };
    leavesAllAsItWas(() => writeReports(out, other, breaking), /^a reporter broke$/);
    expect(calls).toBe(3);
  });

  it("because the last file's place is taken by a folder leaves the older report whole", () => {
    writeReports(out, suite, setting);
    rmSync(join(out, "junit.xml"));
    mkdirSync(join(out, "junit.xml"));
    writeFileSync(join(out, "junit.xml", "mine"), "");
    leavesAllAsItWas(
      () => writeReports(out, other, setting),
      /junit\.xml" cannot be written: there is a folder of that name, where a file was/,
    );
  });

  it("because a file or an unrelated folder has a failure's path, touches neither", () => {
    mkdirSync(out, { recursive: true });
    writeFileSync(join(out, folder), "a thesis");
    leavesAllAsItWas(
      () => writeReports(out, suite, setting),
      /there is a file of that name, where a folder was expected; move it away\.$/,
    );
    rmSync(join(out, folder));
    mkdirSync(join(out, folder));
    writeFileSync(join(out, folder, "thesis.txt"), "years of work");
    leavesAllAsItWas(
      () => writeReports(out, suite, setting),
      /a folder of that name which is not a report \(it has no trace\.jsonl\)/,
    );
  });

  it("because a summary's place is taken by a file of the user touches nothing", () => {
    writeReports(out, suite, setting);
    writeFileSync(join(out, "junit.xml"), '<?xml version="1.0"?>\n<testsuites name="jest tests"/>');
    leavesAllAsItWas(() => writeReports(out, other, setting), /junit\.xml" cannot be written: .* which seedquake did not write/);
  });

  it("at the last step rolls back the earlier steps", () => {
    writeReports(out, suite, setting);
    // A temporary file vanishes before it is renamed, as if another process had cleaned up.
    const vanishing = {
      ...setting,
      page: {
        style: "",
        get script(): string {
          for (const name of readdirSync(out)) if (name.startsWith(".junit.xml")) rmSync(join(out, name));
          return "";
        },
      },
    };
    leavesAllAsItWas(() => writeReports(out, other, vanishing), /junit\.xml" cannot be written: its folder does not exist; /);
  });

  it("is one whole sentence when the reports folder is a file, or lies below one", () => {
    const file = join(home, "file");
    writeFileSync(file, "");
    for (const write of [() => writeReports(file, suite, setting), () => ensureWritable(file)]) {
      expect(write).toThrow(ReportError);
      expect(write).toThrow(`The reports folder "${file}" cannot be written: it is a file, where a folder was expected; `);
    }
    expect(() => ensureWritable(join(file, "below"))).toThrow("a part of the path is a file, where a folder was expected;");
    expect(readFileSync(file, "utf8")).toBe("");
  });

  it.skipIf(!existsSync("/proc/self"))(
    "is one whole sentence where no folder can be made (skipped where there is no /proc)",
    () => {
      expect(() => ensureWritable("/proc/seedquake/reports")).toThrow(
        /^The reports folder "\/proc\/seedquake\/reports" cannot be written: /,
      );
    },
  );

  it.skipIf(process.getuid?.() === 0)(
    "is one whole sentence when permission is denied (not for root, who may do everything)",
    () => {
      mkdirSync(out, { recursive: true });
      chmodSync(out, 0o500);
      expect(() => ensureWritable(out)).toThrow("permission is denied;");
      expect(() => writeReports(out, suite, setting)).toThrow("permission is denied;");
    },
  );
});

it("checks before a long run that the reports folder is writable, and leaves no file behind", () => {
  ensureWritable(out);
  expect(readdirSync(out)).toEqual([]);
});
