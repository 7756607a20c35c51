/** --save for the regressions of an earlier version: it marks their files as checked by this edition, so that reports no longer list them. */

import { isMap, isScalar, parseDocument } from "yaml";
import type { Campaign } from "../../campaign/campaign.ts";
import { updateFile } from "../../project/write-file.ts";
import { showsBug } from "../../run/failure/reproduce.ts";
import { flow, type Scenario } from "../../scenario/index.ts";
import { edition, isFromOtherEdition, statedCheck } from "../../scenario/stored/edition.ts";

/** Whether the campaign is of such a file. The run that the search has found in its place is a plan of this edition. */
function isOfOldFile({ scenario }: Campaign): boolean {
  return isFromOtherEdition(scenario) || scenario.recorded?.replaced?.isFromOtherEdition === true;
}

/** Whether the campaign is of such a file, and runs other plans than the saved one. */
export function variesOldFile(campaign: Campaign): boolean {
  const { variations, recorded } = campaign.scenario;
  return isOfOldFile(campaign) && (variations ?? recorded?.replaced) !== undefined;
}

/** Whether only another plan shows the bug of such a file, and this is the first campaign with that bug. Its failure is worth saving. */
export function hasNewPlan(campaign: Campaign, all: readonly Campaign[]): boolean {
  const first = all.find(({ scenario, failures }) => scenario.file === campaign.scenario.file && failures.length > 0);
  return campaign === first && variesOldFile(campaign);
}

/** Marks each such file whose runs have passed, or have shown its bug. A stale one stays as it is. Returns one line for each file. */
export function saveAgain(campaigns: readonly Campaign[]): string[] {
  const byFile = new Map(campaigns.filter(isOfOldFile).map(({ scenario }) => [scenario.file, scenario]));
  return [...byFile].map(([file, saved]) => {
    const isSettled = ({ verdict, failures }: Campaign): boolean =>
      verdict === "as expected" || failures.some((failure) => showsBug(saved, failure));
    const open = campaigns.find((campaign) => campaign.scenario.file === file && !isSettled(campaign));
    if (open !== undefined) return `${file} was not saved again, because it neither passes nor shows its bug`;
    updateFile(file, (text) => withEdition(text!, saved));
    return `saved ${file} again, as a file of this version`;
  });
}

/** Changes nothing else in the text, which may have the user's comments. */
function withEdition(text: string, saved: Scenario): string {
  const check = statedCheck(saved);
  return withKey(check === undefined ? text : withKey(text, "violated", flow(check)), "edition", String(edition));
}

/** Replaces the value of a top-level key, or adds that key after the first one. */
function withKey(text: string, key: string, value: string): string {
  const { contents } = parseDocument(text);
  if (!isMap(contents)) return text;
  const old = contents.get(key, true);
  if (isScalar(old)) return `${text.slice(0, old.range![0])}${value}${text.slice(old.range![1])}`;
  const start = contents.items[1]!.key.range[0];
  const indent = /\r?\n[ \t]*$/.exec(text.slice(0, start))?.[0] ?? " ";
  const item = contents.flow === true ? `"${key}": ${value},` : `${key}: ${value}`;
  return `${text.slice(0, start)}${item}${indent}${text.slice(start)}`;
}
