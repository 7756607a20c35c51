/** Explains wrong command lines. The patterns recognise pasted messages, of earlier versions too. */

import type { Group } from "./explanation.ts";

export const usage: Group = {
  title: "The command line",
  explanations: [
    {
      code: "command-line",
      title: "the command has no such option or argument, or needs another one",
      patterns: [
        /unknown (?:option|command) '/,
        /missing required argument/,
        /too many arguments/,
        /required option .+ not specified/,
        /Allowed choices are/,
        /option '.+' argument missing/,
        /there is no (?:command "|option -)/,
        /expected (?:<.+>|the option --.+), found none; `seedquake/,
        /expected \d arguments?, found \d/,
        /begins with a typographic dash/,
      ],
      example: "there is no option --sede; did you mean --seed?",
      means:
        "Each command refuses options and arguments that it does not know. Ignoring them would run something other than what you asked for.",
      todo: ["`seedquake <command> --help` shows all options, with examples."],
    },
    {
      code: "option-value",
      title: "an option has a value that it does not accept",
      patterns: [
        / takes a (?:whole number|duration such|size such|share such)/,
        /--initial .+: expected .+ for the model/,
        /--(?:…|from|to|precision) .+: expected a value (?:of|for)/,
        /--from .+ --to .+: expected/,
        /--precision 0: expected/,
        /--over .+:/,
        /--inspect-brk .+: expected a port/,
        /--save .+: expected a name of letters/,
        /--until .+: expected the number of a record/,
        /^--[a-z-]+ \S+: (?:expected a (?:whole number|duration|percentage) |unknown value; )/,
      ],
      example: "--time 5: expected a duration such as 60s or 10m; write 5s or 5ms",
      means:
        "Durations, sizes and percentages need their unit, and counts are whole numbers. The message says which value the option expects.",
      todo: ["`seedquake <command> --help` shows an example for each option."],
    },
    {
      code: "seed-needed",
      title: "a scenario needs a seed, or a file has its own",
      patterns: [
        /expected --seed <n>, (?:as this scenario draws its runs|which chooses the run)/,
        /(?:it carries|the file contains) its own seed/,
        /expected a scenario (?:that draws its runs|with many runs), found an explicit one/,
      ],
      example: "scenarios/raft-harsh.yaml: expected --seed <n>, which chooses the run, found none; add for example --seed 1",
      means:
        "A scenario has one run for each seed, so a command that shows a single run needs the seed. An explicit scenario (format: 1), such as every counterexample, is a single run and contains its seed.",
      todo: [
        "`seedquake replay <scenario> --seed <n>`; the report of a failure names the seed.",
        "For a counterexample.yaml, leave out `--seed`.",
      ],
    },
    {
      code: "no-retries",
      title: "there is no option --retries",
      patterns: [/--retries: (?:there are none|this option does not exist)/],
      example: "--retries: this option does not exist, because the same seed always gives the same result. ...",
      means: "A retry would repeat exactly the same run and fail again.",
      todo: [
        "To examine the failure: `seedquake replay <counterexample.yaml>`.",
        "To accept it for now: `seedquake run --baseline scenarios/baseline.json --update-baseline`.",
      ],
    },
    {
      code: "reporters",
      title: "two reporters write to the same place",
      patterns: [
        /--reporter .+: expected a file (?:behind|after) the colon/,
        /--reporter: two (?:of them|reporters) write/,
        /both (?:would )?print on standard output/,
      ],
      example:
        "--reporter console junit: both print on standard output; write one of them into a file, as in junit:out/junit.xml",
      means: "Only one reporter can print on standard output. Each other one needs its own file, written as `name:file`.",
      todo: ["`--reporter console junit:out/junit.xml tap:out/report.tap`"],
    },
    {
      code: "update-baseline",
      title: "only a complete run can write the baseline",
      patterns: [
        /--update-baseline: expected (?:to know which|--baseline <file>)/,
        /--update-baseline with .+: (?:what fails would be known in part only|only a part of the failures)/,
        /the baseline (?:stays as it was: not everything ran|was not updated)/,
      ],
      example: "--update-baseline with --bail: only a part of the failures would be found; remove --bail",
      means:
        "A baseline lists all known failures. A run that saw only some of them would remove the others from the list, and they would fail the next run.",
      todo: ["`seedquake run --baseline scenarios/baseline.json --update-baseline`, without options that select scenarios."],
    },
    {
      code: "selection",
      title: "an option does not work together with --shard",
      patterns: [/--failed-first with --shard:/, /--seed next: each shard has a ledger of its own/],
      example:
        "--failed-first with --shard: every shard needs the same order, but each machine has its own last run; remove --failed-first",
      means:
        "Shards divide the seeds by the command line alone. An option that depends on earlier runs of one machine would make each shard divide them differently.",
      todo: ["Remove the option, or give all shards the same `--seed`."],
    },
    {
      code: "shards",
      title: "the number of this shard, or of all shards, is not known",
      patterns: [/--shard (?:auto|.+): (?:expected|.+ is .+, but .+ is not set)/],
      example:
        "--shard auto: expected one of CI_NODE_INDEX, ... in the environment, found none; write the shard yourself, such as 2/4",
      means: "`--shard auto` reads both numbers from the variables of the CI server. Here they are missing or make no sense.",
      todo: ["Write the shard: `--shard 2/4`, counted from 1.", "In CI, set the variable that the message names."],
    },
    {
      code: "merge",
      title: "the reports are not all shards of one run",
      patterns: [
        /expected the reports of at least one shard/,
        /are not of one suite|belong to different runs/,
        /are both of shard|both contain shard/,
        / missing, of .+; name the reports of all of them| missing; name the reports of all shards/,
        /ran this scenario as it was, and it has been changed since/,
        /the scenario has changed since .+ ran it/,
      ],
      example: "part1 and part2 belong to different runs; the difference is --seed: 1 there, 7 here",
      means:
        "The merged report is the one that a single machine would have written. This requires that all shards ran the same scenarios with the same seeds, options and version, and each shard once.",
      todo: [
        "Run the shards again with the same command line, except for `--shard` and `--out`.",
        "Name all of their folders: `seedquake merge part1 part2 part3 part4`.",
      ],
    },
    {
      code: "resume",
      title: "the interrupted run cannot be continued, or another run is still writing",
      patterns: [
        /--resume: .+ (?:is of another suite|belongs to a different command)/,
        /a suite was cut off here; this one begins anew/,
        /an earlier run was interrupted here; this run starts again/,
        /another run \(process .+\) (?:writes|is writing) its reports here/,
        /expected the journal of this version of seedquake/,
      ],
      example:
        "--resume: reports/journal.jsonl belongs to a different command; the difference is --seed: 1 there, 7 here; repeat the first command, or leave out --resume to start again",
      means: "The journal holds finished runs of one command: its scenarios, seeds and options, and this version of seedquake.",
      todo: [
        "Repeat the interrupted command with `--resume`, or start again without it.",
        "To run two commands at the same time, give each its own `--out`.",
      ],
    },
    {
      code: "git",
      title: "git does not know the commit, or there is no repository",
      patterns: [
        /expected (?:git, which knows|the command `git`)/,
        /expected a git repository (?:here|in this folder)/,
        /expected a commit to (?:compare with|write a line for)/,
        /git (?:knows no commit of that name|has no commit with this name)/,
      ],
      example:
        "--changed origin/main: git has no commit with this name; fetch it first (in a shallow clone: git fetch --unshallow)",
      means:
        "`--changed` and `trend` ask git which files differ and which commit is checked out. CI servers often clone only the newest commit, so the start of the branch is missing.",
      todo: [
        "`git fetch --unshallow`, or a full clone in CI (`fetch-depth: 0` for GitHub's checkout).",
        "Write paths before the options. After `--changed`, a path is read as a commit.",
      ],
    },
    {
      code: "nothing-to-save",
      title: "the run has no violation to save, or the name is taken",
      patterns: [
        /--save .+: expected a run (?:that violates something|with a violation)/,
        /--save .+ (?:is there already|already exists)/,
      ],
      example: "--save lost-ack: expected a run with a violation, found none at seed 3",
      means:
        "A regression is a run that once had a violation. It is run first from then on, to notice when the violation returns.",
      todo: ["Replay the counterexample or the failing seed, and choose a name that is not used yet."],
    },
    {
      code: "until",
      title: "the run does not contain this moment",
      patterns: [
        /--until .+: (?:this run's trace has the records|expected a record from)/,
        /--until .+: (?:the run is over at|expected a time before)/,
        /--inspect-brk: expected --until/,
      ],
      example: "--until 99999: expected a record from 1 to 2310, the last one of this run",
      means: "`--until` takes the number of a record in trace.jsonl, or a virtual time. Another seed has other records.",
      todo: [
        "`seedquake replay <scenario> --seed <n>` shows the times and writes trace.jsonl with the numbers (`n`). Then use `--until 812ms` or `--until 812`.",
      ],
    },
    {
      code: "two-to-compare",
      title: "it is not clear which two runs to compare, or which history to draw",
      patterns: [
        /--case: expected one case or two/,
        /--mutant: two scenarios are compared/,
        /expected two scenarios of one protocol/,
        /expected --mutant <name>, (?:as this scenario has none|because the scenario names no mutant)/,
        /--html .+: expected one history, which fills a page/,
      ],
      example: "scenarios/raft-harsh.yaml: expected --mutant <name>, because the scenario names no mutant; ...",
      means:
        "`diff` runs one seed twice and shows the first event that differs. It compares the correct protocol with a mutant, two cases of a file, or two scenarios of one protocol.",
      todo: ["`seedquake diff <scenario> --mutant <name> --seed <n>`"],
    },
    {
      code: "whose-scenario",
      title: "the protocol has several scenarios, or none",
      patterns: [
        /expected (?:one scenario of it|a single scenario for it), found/,
        /expected a scenario \(\*\.yaml\), or a protocol (?:that one in|with a scenario in)/,
        /expected its general scenario at/,
        /expected (?:a protocol's file, found one that|the file of a protocol, but)/,
        /expected the scenario that this (?:wrong variant|mutant) `needs`/,
      ],
      example: "raft: expected a single scenario for it, found raft-calm.yaml, raft-harsh.yaml; name one of them",
      means:
        "A command that needs a scenario also accepts a protocol, and then uses the scenario with `harsh` in its name. Here there are several candidates or none.",
      todo: ["Name the scenario; `seedquake list` shows all of them."],
    },
    {
      code: "no-wrong-variants",
      title: "the protocol has no mutants",
      patterns: [/expected (?:a protocol|scenarios of protocols) with (?:wrong variants|`mutants`)/],
      example:
        "scenarios/mine.yaml: expected a protocol with `mutants`, found none in ./mine.ts; write some, or use `seedquake mutate scenarios/mine.yaml`, which plants bugs in any protocol",
      means:
        "`mutants` counts the runs until each deliberately wrong variant is found. A protocol lists its variants as `mutants`.",
      todo: [
        "Write a mutant: a small subclass that changes one decision. `seedquake init` shows two.",
        "`seedquake mutate <scenario>` needs no mutants, as it plants bugs itself.",
      ],
    },
    {
      code: "init",
      title: "the project cannot be written, or the package cannot be used",
      patterns: [
        /expected a folder that can be written into/,
        /expected a folder, (?:or nothing yet|found a file)/,
        /expected none of the files that init writes/,
        /expected a tarball of .+, or a folder with it/,
        /`npm pack` (?:did not work|failed) there/,
        /expected the package\.json of a project/,
      ],
      example: "demo: expected a folder, found a file; choose another name",
      means:
        "`init` writes a new project, or adds what an existing one lacks. With `--package` it takes seedquake from a folder or a tarball, and checks it first.",
      todo: ["Name a folder: `seedquake init demo`."],
    },
  ],
};
