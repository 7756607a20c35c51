/** All protocols of this repository. The harness knows none by name: cli.ts hands it this list. */

import type { Protocol } from "../harness/protocol.ts";
import { abdRegister } from "./abd-register/index.ts";
import { benOr } from "./ben-or/index.ts";
import { cache } from "./cache/index.ts";
import { casPaxos } from "./caspaxos/index.ts";
import { cassandra } from "./cassandra/index.ts";
import { chainReplication } from "./chain-replication/index.ts";
import { chubby } from "./chubby/index.ts";
import { failureDetector, swim } from "./failure-detector/index.ts";
import { fileSystem } from "./file-system/index.ts";
import { floodSet } from "./floodset/index.ts";
import { kafka } from "./kafka/index.ts";
import { loadBalancer, loadBalancerOnStreams } from "./load-balancer/index.ts";
import { lockConsensus } from "./lock-consensus/index.ts";
import { lockRedis, lockRedisReplicated, redlock } from "./lock-redis/index.ts";
import { lockTicket } from "./lock-ticket/index.ts";
import { lockToken } from "./lock-token/index.ts";
import { mapReduce } from "./mapreduce/index.ts";
import { multiPaxos } from "./multi-paxos/index.ts";
import { paxos } from "./paxos/index.ts";
import { primaryBackup } from "./primary-backup/index.ts";
import { raft } from "./raft/index.ts";
import { serviceRegistry } from "./service-registry/index.ts";
import { shardedStore } from "./sharded-store/index.ts";
import { streamProcessor } from "./stream-processor/index.ts";
import { twoPhaseCommit } from "./two-phase-commit/index.ts";
import { zookeeper } from "./zookeeper/index.ts";

export const protocols: readonly Protocol[] = [
  abdRegister,
  benOr,
  cache,
  casPaxos,
  cassandra,
  chainReplication,
  chubby,
  failureDetector,
  fileSystem,
  floodSet,
  kafka,
  loadBalancer,
  loadBalancerOnStreams,
  lockConsensus,
  lockRedis,
  lockRedisReplicated,
  lockTicket,
  lockToken,
  mapReduce,
  multiPaxos,
  paxos,
  primaryBackup,
  raft,
  redlock,
  serviceRegistry,
  shardedStore,
  streamProcessor,
  swim,
  twoPhaseCommit,
  zookeeper,
];
