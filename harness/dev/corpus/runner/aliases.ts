/** The commands that search a part of the corpus, each bug up to its first failing run, and print the stories. */

import { type Bug, findBugs, readBug } from "./bugs.ts";
import type { Flags } from "./options.ts";

interface Alias {
  readonly bugs: readonly string[];
  readonly defaults: Flags;
}

export const aliases: Readonly<Record<string, Alias>> = {
  "bench:etcd": {
    bugs: ["etcd-14370", "etcd-13766", "etcd-14685", "etcd-17780"],
    defaults: { minutes: "15", "shrink-minutes": "Infinity" },
  },
  "bench:servers": {
    bugs: [
      ...["etcd-15220", "etcd-18089", "etcd-15271", "etcd-19179"],
      ...["nats-7458", "nats-7549", "nats-7556", "nats-7567", "nats-4410", "nats-6888"],
    ],
    defaults: {},
  },
  "bench:published": {
    bugs: ["pysyncobj", "postgresql", "mariadb", "mongodb", "zookeeper-4925", "zookeeper-4785"],
    defaults: { "shrink-minutes": "2", "corrected-minutes": "1" },
  },
};

/** The scenarios of etcd's lost write on another release, where any violation counts. */
export function anyEtcdBug(version: string): Bug {
  const recognition = { title: "any violation on one member", symptom: /./, evidence: undefined, story: [] };
  return {
    ...readBug("etcd-14370"),
    ...recognition,
    name: `etcd-${version.replaceAll(".", "-")}`,
    setAside: false,
    faulty: { version },
  };
}

/** @throws Error if a word selects none of the alias's bugs */
export function bugsOfAlias(alias: string, words: readonly string[]): Bug[] {
  const bugs = aliases[alias]!.bugs.map(readBug);
  if (words.length === 0) return bugs;
  const isUnlisted = (word: string): boolean => /^3\.5\.\d+$/.test(word) && !bugs.some(({ faulty }) => faulty.version === word);
  return words.flatMap((word) => (alias === "bench:etcd" && isUnlisted(word) ? [anyEtcdBug(word)] : findBugs(bugs, word)));
}
