/** Explanations of problems with files and folders, and with code of your own. */

import type { Group } from "./explanation.ts";

export const files: Group = {
  title: "Files, folders and code of your own",
  explanations: [
    {
      code: "no-such-file",
      title: "there is no such file, or nothing in it to run",
      patterns: [
        /expected scenarios \(\*\.yaml\), found none in this folder/,
        /expected a scenario file, (?:a folder or a glob|found nothing)/,
        /expected one scenario, found a folder with/,
        /expected a scenario, found a folder without one/,
        /expected a readable file, found an error/,
        /expected to write it, found an error|this file could not be written/,
      ],
      example: "scenarios/raft-hrash.yaml: expected a scenario file, found nothing; did you mean scenarios/raft-harsh.yaml?",
      means:
        "Paths are relative to the folder in which you gave the command. A selection without any scenario is an error, because a misspelt path must not let a CI job pass.",
      todo: [
        "`seedquake list` shows the scenarios of the folder. Put a glob in quotation marks, so that the shell does not expand it.",
      ],
    },
    {
      code: "reports-folder",
      title: "a report cannot be written",
      patterns: [
        / cannot be written: .+; (?:mend|correct) that, or (?:name|choose) another folder with/,
        /The report ".*" cannot be written/,
        /cannot be written, so the job has no summary/,
      ],
      example:
        'The report "reports/summary.json" cannot be written: there is a folder of that name, where a file was expected; move it away.',
      means:
        "A report only replaces an older report. A folder with the same name that contains something else is left alone. This is checked before the first run, so that no results are lost.",
      todo: ["Move the file or folder away, or choose another: `--out <folder>`."],
    },
    {
      code: "no-report",
      title: "there is no report yet, or it is from another version",
      patterns: [
        /expected a folder with a report/,
        /expected a folder with a .+`seedquake run --shard` (?:and|or) an interrupted run/,
        /expected .+summary\.json, found none/,
        /summary\.json is of a run that was interrupted/,
        /expected the summary of a run/,
      ],
      example: "reports/summary.json: expected the summary of a run, found no JSON; `seedquake run` writes a new one",
      means:
        "`open`, `trend` and `--last-failed` read the files of the last run. They are missing, changed by hand, or from an incompatible version.",
      todo: ["`seedquake run` writes them again. `--out` must name the same folder in both commands."],
    },
    {
      code: "baseline-file",
      title: "the baseline cannot be read",
      patterns: [
        /expected a baseline, found nothing there|--baseline .+: there is no such file/,
        /expected a baseline, which is JSON/,
        /expected a baseline (?:as --update-baseline writes it|written by --update-baseline)/,
      ],
      example: "--baseline scenarios/baseline.json: there is no such file; add --update-baseline to create it",
      means: "A baseline lists known failures. Without it, every known failure would fail the run, so the run does not begin.",
      todo: ["`seedquake run --baseline <file> --update-baseline` writes it. The `note:` of an entry is yours, and is kept."],
    },
    {
      code: "kept-lines",
      title: "a file that seedquake appends to has unexpected contents",
      patterns: [
        /expected a line as `seedquake trend` writes it/,
        /expected a line of JSON, found something else; the file was changed/,
      ],
      example: "trend.jsonl:14: expected a line as `seedquake trend` writes it, found another; name another file with --file",
      means:
        "The trend and the journal have one JSON object per line. A line of this file does not match, so it is the wrong file or was edited. Nothing is added to it.",
      todo: ["Restore the file from git, or name another one."],
    },
    {
      code: "own-file",
      title: "a file that the scenario names by path is not there, or does not compile",
      patterns: [
        /there is no file .+; it was looked for at /,
        /expected a file at .+, seen from this scenario|expected the file .+, found no /,
        /expected a file of your own by its path/,
        /this cannot be bundled:/,
        /the entry of the role .+ is ".*", and there is no such file or package/,
        /expected `export default defineApp|the app has no (?:function `operate`|`roles`)|the role .+ has no `entry`/,
        /a file that a scenario names could not be imported:/,
      ],
      example:
        "scenarios/mine.yaml:3: there is no file ./queue.ts; it was looked for at ./scenarios/queue.ts and at ./queue.ts. Correct the path, or run a counterexample in the folder where it was found",
      means:
        "Protocols, workloads, faults and checks of your own are named by a path relative to the scenario, which begins with `./` or `../`. In a counterexample, paths are relative to the working directory of the command that found it. The files are bundled with their imports (TypeScript is fine, types are not checked) and loaded before any run. An error in them is reported with its location.",
      todo: ["Correct the path or the line that the message names; `npx tsc --noEmit` finds wrong types."],
    },
    {
      code: "own-export",
      title: "a file of your own lacks an export",
      patterns: [/expected an export (?:called|named)/, /expected `.+` of its .+ to be/, /expected its .+ to be an object/],
      example: "./queue.ts: expected an export named protocol, workload, fault, selector or invariant, found only Queue",
      means:
        "The exports of the file must be named `protocol`, `workload`, `fault`, `selector` or `invariant`. Each must have the fields of its type. The message names the first field that is missing or wrong.",
      todo: [
        "`export const protocol: Protocol = { ... }` with the type from 'seedquake' lets the compiler find the rest.",
        "`seedquake init` writes an example.",
      ],
    },
    {
      code: "own-model",
      title: "a model of your own cannot be used",
      patterns: [
        /expected a module with a model/,
        /expected a model as its default export/,
        /expected the model to have `init`/,
        /expected the model's `.+` to be a function/,
        /expected the model to judge .+, found that it throws/,
      ],
      example: "./bank.ts: expected the model to have `init`, its first state, found none",
      means:
        "A model is an object with `init`, the first state, and `step(state, input, output)`, which returns the next state, or undefined if the output is wrong. If an operation has no known output, `output` is undefined, and every answer must be accepted.",
      todo: [
        "Export the model as default or as `model`. If `step` throws, let it return undefined instead: the answer is wrong.",
      ],
    },
  ],
};
