/** The published bugs that the benchmark searches for, from the cheapest to the most expensive. */

import { fromCondaForge, fromDebian, fromMaven, fromPypi, type Installer } from "./install.ts";

/** By the names of their scenarios in systems/. */
export const installers = {
  pysyncobj: fromPypi("pysyncobj"),
  postgresql: fromCondaForge("postgresql"),
  mariadb: fromDebian("mariadb-server-core"),
  mongodb: fromCondaForge("mongodb"),
  zookeeper: fromMaven(
    "org.apache.zookeeper:zookeeper",
    [
      "io.dropwizard.metrics:metrics-core:4.1.12.1",
      "org.xerial.snappy:snappy-java:1.1.10.5",
      "org.slf4j:slf4j-api:2.0.13",
      "org.slf4j:slf4j-simple:2.0.13",
    ],
    ["ch.qos.logback"],
  ),
} satisfies Record<string, Installer>;

export interface Release {
  readonly version: string;
  /** Options for the server, which its app file gets as OPTIONS. */
  readonly options?: string;
}

export interface Row {
  readonly system: keyof typeof installers;
  readonly bug: string;
  readonly faulty: Release;
  readonly corrected: Release;
  /** Matches the sentence of a violation that this bug can cause. It ends the search; only the story shows the cause. */
  readonly symptom: RegExp;
}

const lostRecord = /was acknowledged, but .* lacks it/;

export const rows: Readonly<Record<string, Row>> = {
  pysyncobj: {
    system: "pysyncobj",
    bug: "#202, the term is not stored",
    faulty: { version: "0.3.15" },
    corrected: { version: "0.3.17" },
    symptom: lostRecord,
  },
  postgresql: {
    system: "postgresql",
    bug: "G2-item under SERIALIZABLE",
    faulty: { version: "12.3" },
    corrected: { version: "13.2" },
    symptom: /G2-item/,
  },
  mariadb: {
    system: "mariadb",
    bug: "lost updates under REPEATABLE READ",
    faulty: { version: "10.11" },
    corrected: { version: "10.11", options: "--innodb-snapshot-isolation=ON" },
    symptom: /lost-update|G-single|internal/,
  },
  mongodb: {
    system: "mongodb",
    bug: "SERVER-48307, a committed transaction is reported as aborted",
    faulty: { version: "4.2.6" },
    corrected: { version: "4.2.8" },
    symptom: /G1a|dirty-update/,
  },
  "zookeeper-4925": {
    system: "zookeeper",
    bug: "ZOOKEEPER-4925, a follower loses committed writes",
    faulty: { version: "3.9.3" },
    corrected: { version: "3.9.4" },
    symptom: lostRecord,
  },
  "zookeeper-4785": {
    system: "zookeeper",
    bug: "ZOOKEEPER-4785, a crash between the new epoch and its transactions",
    faulty: { version: "3.9.1" },
    corrected: { version: "3.9.2" },
    symptom: lostRecord,
  },
};
