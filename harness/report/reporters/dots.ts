/** Dots: a character for each scenario while they run, then only what went wrong. */

import type { Suite } from "../../campaign/campaign.ts";
import { fullName } from "../../worlds/scenario.ts";
import { reportedFailures } from "../reported-run.ts";
import type { Live, Look, Reporter, Setting, Style } from "../reporter.ts";
import { isGood, type Standing, standing } from "../words/sentences.ts";
import { listedLines, testedSentence, warningLines } from "../words/tested.ts";
import { visible } from "../words/text.ts";
import { campaignLines, endLines, nameWidth, rendered } from "./console.ts";

const perLine = 80;

/** A dot for success and F for failure, as in other test runners, plus signs for the other verdicts. */
const signs: Readonly<Record<Standing, readonly [string, Style]>> = {
  "as expected": [".", "green"],
  passed: [".", "yellow"],
  violation: ["F", "red"],
  "not found": ["F", "red"],
  inconclusive: ["?", "yellow"],
  unknown: ["?", "yellow"],
  known: ["k", "yellow"],
  interrupted: ["!", "yellow"],
};

function failedCampaigns({ campaigns }: Suite, setting: Setting): Suite["campaigns"] {
  return campaigns.filter((campaign) => !isGood(standing(campaign, setting)));
}

function failures(suite: Suite, setting: Setting): string[] {
  const reported = reportedFailures(suite.campaigns, setting);
  const wrong = failedCampaigns(suite, setting);
  const look: Look = { nameWidth: nameWidth(wrong.map(({ scenario }) => fullName(scenario))), short: true };
  return wrong.flatMap((campaign) => {
    const lines = campaignLines(campaign, reported, setting, look);
    return lines.at(-1) === "" ? lines : [...lines, ""];
  });
}

/** The warnings and unplanned exits of the scenarios that passed, and what their searches have tested. */
function testedByOthers({ campaigns }: Suite, setting: Setting): string[] {
  return campaigns.flatMap((campaign) => {
    if (!isGood(standing(campaign, setting))) return [];
    const tested = testedSentence(campaign);
    const lines = [...warningLines(campaign), ...listedLines(campaign), ...(tested === undefined ? [] : [`tested: ${tested}`])];
    return lines.map((line) => `${visible(fullName(campaign.scenario))} ${line}`);
  });
}

const live: Live = {
  each(campaigns, _told, setting) {
    const [sign, style] = signs[standing(campaigns.at(-1)!, setting)];
    return `${setting.paint(style, sign)}${campaigns.length % perLine === 0 ? "\n" : ""}`;
  },
  end: (suite, setting) =>
    [
      ...(suite.campaigns.length % perLine === 0 ? [] : [""]),
      "",
      ...failures(suite, setting),
      ...testedByOthers(suite, setting),
      ...endLines(suite, setting),
      "",
    ].join("\n"),
};

export const dotsReporter: Reporter = {
  name: "dots",
  doc: "a dot for each scenario, then only what went wrong",
  live,
  render: (suite, setting) => rendered(live, suite, setting, { nameWidth: 0, short: true }),
};
