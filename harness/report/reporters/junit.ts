/** junit.xml: a testsuite for each scenario file, a testcase for each campaign; valid by the schema of Jenkins' xUnit plugin. */

import type { Campaign, Failure, SkippedScenario, Suite } from "../../campaign/campaign.ts";
import { fullName, type ScenarioHead } from "../../worlds/scenario.ts";
import { headlineFor } from "../cause/index.ts";
import { storyLines } from "../failure/story.ts";
import { asFound, type ReportedRun, replayOf, reportedFailures, smallerOf } from "../reported-run.ts";
import type { Reporter, Setting } from "../reporter.ts";
import { inFolder } from "../words/names.ts";
import {
  beyondLine,
  figuresReason,
  found,
  gateVerdict,
  isExpectedFind,
  newFirst,
  objectionLines,
  partlyGuardedLine,
  standing,
  violatedPhrase,
} from "../words/sentences.ts";
import { sizes } from "../words/sizes.ts";
import { withoutCampaign } from "../words/skipped.ts";
import { testedLines, testedSentence } from "../words/tested.ts";
import { seconds } from "../words/text.ts";
import { type Element, xml } from "./xml.ts";

type Outcome = "passed" | "failure" | "error" | "skipped";

/** A campaign that proves nothing is an error, so that no viewer shows it green. */
const outcomes: Readonly<Record<Campaign["verdict"], Outcome>> = {
  "as expected": "passed",
  violation: "failure",
  "not found": "failure",
  inconclusive: "error",
  unknown: "error",
  interrupted: "skipped",
};

/** "with files": each testcase names its file, which Jenkins' schema does not know and GitLab does. */
export type Shape = "by the schema" | "with files";

function outcomeOf(campaign: Campaign, setting: Setting): Outcome {
  const { verdict, scenario, failures } = campaign;
  // As with pytest's expected failures: reported, but not counted as a failure.
  if (standing(campaign, setting) === "known") return "skipped";
  if (standing(campaign, setting) === "inconclusive") return outcomes.inconclusive;
  // Failures found before an interruption still count.
  if (verdict === "interrupted" && scenario.expect.kind === "valid" && failures.some(({ unconfirmed }) => !unconfirmed))
    return "failure";
  return outcomes[verdict];
}

function failureText(failure: Failure, reported: ReportedRun, setting: Setting): string {
  const { out } = setting;
  const smaller = smallerOf(reported, out);
  return [
    headlineFor(reported, setting),
    violatedPhrase(failure, setting),
    failure.fromTest === undefined ? `seed ${failure.seed}; ${sizes(failure)}` : `test: ${failure.fromTest.test}`,
    ...storyLines(reported, setting),
    "",
    `replay:   ${replayOf(reported, out)}`,
    ...(failure.fromTest === undefined ? [`as found: ${asFound(reported)}`] : []),
    ...(smaller === undefined ? [] : [`smaller:  ${smaller}`]),
    `report:   ${inFolder(out, reported.folder)}/`,
  ].join("\n");
}

function resultOf(campaign: Campaign, reported: ReadonlyMap<Failure, ReportedRun>, setting: Setting): Element[] {
  const { verdict, reason } = campaign;
  const failures = newFirst(campaign, setting);
  const text = failures.map((failure) => failureText(failure, reported.get(failure)!, setting)).join("\n\n");
  const outcome = outcomeOf(campaign, setting);
  const finds =
    outcome === "passed" && isExpectedFind(campaign) ? [...failures.map((failure) => found(campaign, failure)), "", text] : [];
  const lines = [...partlyGuardedLine(campaign, setting), ...beyondLine(campaign), ...testedLines(campaign), ...finds];
  const output = lines.length === 0 ? [] : [{ name: "system-out", text: lines.join("\n") }];
  if (outcome === "passed") return output;
  const confirmed = failures.find(({ unconfirmed }) => !unconfirmed);
  const first = verdict === "violation" || verdict === "interrupted" ? confirmed?.violation : undefined;
  const known = standing(campaign, setting) === "known" ? `listed in ${setting.baseline!.file}: ` : "";
  const objections = objectionLines(campaign, setting);
  const doubt = standing(campaign, setting) === "inconclusive" ? objections[0] : undefined;
  const message = doubt ?? figuresReason(campaign, setting) ?? first?.sentence ?? reason;
  const details = [text === "" ? reason : text, ...objections].join("\n\n");
  const attributes = { type: first?.check ?? verdict, message: `${known}${message}` };
  return [{ name: outcome, attributes, text: details }, ...output];
}

function testcaseAttributes(scenario: ScenarioHead, time: string, shape: Shape): NonNullable<Element["attributes"]> {
  const file = shape === "with files" ? scenario.file : undefined;
  return { name: fullName(scenario), classname: `seedquake.${scenario.protocol}`, file, time };
}

function testcase(campaign: Campaign, reported: ReadonlyMap<Failure, ReportedRun>, setting: Setting, shape: Shape): Element {
  const { scenario, virtualUs } = campaign;
  return {
    name: "testcase",
    attributes: testcaseAttributes(scenario, seconds(virtualUs), shape),
    children: resultOf(campaign, reported, setting),
  };
}

function skippedTestcase({ scenario, reason, isError }: SkippedScenario, shape: Shape): Element {
  const children = [{ name: isError ? "error" : "skipped", attributes: { type: "not run", message: reason } }];
  return { name: "testcase", attributes: testcaseAttributes(scenario, seconds(0), shape), children };
}

/**
 * Jenkins' schema allows properties only on a testsuite. If a file has several campaigns, each property is prefixed
 * with its campaign's name.
 */
function properties(campaigns: readonly Campaign[], reported: ReadonlyMap<Failure, ReportedRun>, setting: Setting): Element {
  const { out } = setting;
  const own = campaigns.flatMap((campaign) => {
    const { scenario, baseSeed, digest, runs, failures } = campaign;
    const prefix = campaigns.length === 1 ? "" : `${fullName(scenario)}: `;
    const tested = testedSentence(campaign);
    const values: [string, string | number][] = [
      ["description", scenario.description],
      ["verdict", gateVerdict(campaign, setting)],
      ...(scenario.testCommand === undefined ? [["seed", baseSeed] satisfies [string, number]] : []),
      ["runs", runs],
      ["digest", digest],
      ...(tested === undefined ? [] : [["tested", tested] satisfies [string, string]]),
      ...failures.map((failure): [string, string] => ["replay", replayOf(reported.get(failure)!, out)]),
    ];
    return values.map(([name, value]): Element => ({ name: "property", attributes: { name: `${prefix}${name}`, value } }));
  });
  return { name: "properties", children: own };
}

function totals(campaigns: readonly Campaign[], left: readonly SkippedScenario[], setting: Setting) {
  const outcomes = campaigns.map((campaign) => outcomeOf(campaign, setting));
  for (const { isError } of left) outcomes.push(isError ? "error" : "skipped");
  const numberOf = (outcome: Outcome): number => outcomes.filter((other) => other === outcome).length;
  const virtualUs = campaigns.reduce((sum, campaign) => sum + campaign.virtualUs, 0);
  return {
    tests: outcomes.length,
    failures: numberOf("failure"),
    errors: numberOf("error"),
    time: seconds(virtualUs),
    skipped: numberOf("skipped"),
  };
}

export function junit(suite: Suite, setting: Setting, shape: Shape = "by the schema"): string {
  const { campaigns } = suite;
  const notRun = withoutCampaign(suite);
  const reported = reportedFailures(campaigns, setting);
  const files = [...new Set([...campaigns, ...notRun].map(({ scenario }) => scenario.file))];
  const suites = files.map((file): Element => {
    const own = campaigns.filter(({ scenario }) => scenario.file === file);
    const left = notRun.filter(({ scenario }) => scenario.file === file);
    return {
      name: "testsuite",
      attributes: { name: file, file, ...totals(own, left, setting) },
      children: [
        properties(own, reported, setting),
        ...own.map((campaign) => testcase(campaign, reported, setting, shape)),
        ...left.map((one) => skippedTestcase(one, shape)),
      ],
    };
  });
  // Jenkins' schema has no `skipped` attribute on the root element.
  const { skipped: _skipped, ...all } = totals(campaigns, notRun, setting);
  return xml({ name: "testsuites", attributes: { name: "seedquake", ...all }, children: suites });
}

export const junitReporter: Reporter = {
  name: "junit",
  doc: "JUnit XML; its times are virtual seconds",
  file: "junit.xml",
  render: (suite, setting) => junit(suite, setting),
};
