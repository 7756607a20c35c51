/** Remarks: events of a run that are no violation, but that every report shows. They are not part of the digest. */

/** "exit" is for an unplanned exit of a process that does not fail the run. */
export const remarkKinds = ["warning", "exit"] as const;
export type RemarkKind = (typeof remarkKinds)[number];

/** A remark of one run. */
export interface Remark {
  readonly kind: RemarkKind;
  /** A sentence without a full stop. Equal texts are added up, so it should not contain times or process ids. */
  readonly text: string;
  /** How often it occurred. Default: 1. It is 0 for a warning from a dry run or a search, which a campaign does not count. */
  readonly times?: number;
  /** What differs between the occurrences, such as the nodes. A run keeps the first, and a campaign that of its lowest seed. */
  readonly example?: string;
  /** A part of `text`. Reports have one line for all remarks that differ only in their items. */
  readonly item?: string;
  /** Set if it says that a server writes to a volume which no power cut reaches. */
  readonly sparesVolume?: true;
  /** It is set for a warning that a result shows before anything else. */
  readonly isFirst?: true;
  /** How to declare that it is intended. `withAdvice` turns it into a part of the text. */
  readonly advice?: string;
}

/** A remark in the runs of a campaign. */
export interface CountedRemark extends Remark {
  readonly times: number;
  readonly runs: number;
  /** The lowest seed of these runs; absent if there is none. */
  readonly seed?: number;
}

/** The number of different texts of each kind that a run or a campaign keeps. */
export const maxRemarks = 200;

/** A run that has not passed gets no advice, because what was remarked may be the cause of its failure. */
export function withAdvice({ advice, ...remark }: Remark, hasPassed: boolean): Remark {
  return advice !== undefined && hasPassed ? { ...remark, text: `${remark.text}; ${advice}` } : remark;
}

/** Groups the remarks that differ only in their items, and gives each group one text that lists those. */
export function foldRemarks<One extends Pick<Remark, "text" | "item">>(remarks: readonly One[]): { text: string; all: One[] }[] {
  const groups = new Map<string, One[]>();
  for (const remark of remarks) {
    const key = remark.item === undefined ? remark.text : remark.text.replace(remark.item, "\0");
    groups.set(key, [...(groups.get(key) ?? []), remark]);
  }
  return [...groups].map(([key, all]) => ({ text: key.replace("\0", () => all.map(({ item }) => item).join(", ")), all }));
}
