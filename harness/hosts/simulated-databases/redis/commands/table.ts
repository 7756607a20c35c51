/** Finds the command that a request names, and knows which commands of real Redis are missing here. */

import type { Command } from "../call.ts";
import { notModelled, refuse, wrongArity } from "../errors.ts";
import { administrationCommands } from "./administration.ts";
import { channelCommands } from "./channels.ts";
import { connectionCommands } from "./connections.ts";
import { hashCommands } from "./hashes.ts";
import { keyCommands } from "./keys.ts";
import { listCommands } from "./lists.ts";
import { scriptCommands } from "./scripts.ts";
import { setCommands } from "./sets.ts";
import { sortedSetCommands } from "./sorted-sets.ts";
import { streamGroupCommands } from "./stream-groups.ts";
import { streamCommands } from "./streams.ts";
import { stringCommands } from "./strings.ts";
import { transactionCommands } from "./transactions.ts";

const commands: ReadonlyMap<string, Command> = new Map(
  [
    administrationCommands,
    channelCommands,
    connectionCommands,
    hashCommands,
    keyCommands,
    listCommands,
    scriptCommands,
    setCommands,
    sortedSetCommands,
    streamCommands,
    streamGroupCommands,
    stringCommands,
    transactionCommands,
  ].flatMap((family) => Object.entries(family)),
);

const withSubcommands = new Set([...commands.keys()].filter((name) => name.includes("|")).map((name) => name.split("|")[0]));

/** What Redis 7.0 has beyond our commands, then what later releases added. */
const missing = new Set(
  `acl asking bgrewriteaof bgsave bitfield bitfield_ro bitop bitpos cluster command debug dump failover fcall fcall_ro function
  geoadd geodist geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch geosearchstore lastsave
  latency lcs lolwut memory migrate module monitor object pfadd pfcount pfdebug pfmerge pfselftest psync readonly readwrite
  replconf replicaof restore restore-asking save sentinel shutdown slaveof slowlog sort sort_ro swapdb sync
  client|caching client|getredir client|pause client|reply client|tracking client|trackinginfo client|unpause
  config|resetstat config|rewrite script|debug script|kill
  client|no-touch delex digest hexpire hexpireat hexpiretime hgetdel hgetex hpersist hpexpire hpexpireat hpexpiretime hpttl hsetex
  httl msetex vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim waitaof xackdel
  xdelex`.split(/\s+/),
);
const ofModules = /^(?:json|ft|ts|bf|cf|cms|topk|tdigest)\./;

const isMissing = (name: string): boolean => missing.has(name) || ofModules.test(name) || name.endsWith("|help");

/** The name of a request's command in the table. */
export function nameOf([first, second]: readonly string[]): string {
  const name = first!.toLowerCase();
  return withSubcommands.has(name) && second !== undefined ? `${name}|${second.toLowerCase()}` : name;
}

/** @throws CommandError, NotModelled */
export function lookUp(request: readonly string[]): Command {
  const name = nameOf(request);
  const command = request[0]!.includes("|") ? undefined : commands.get(name);
  if (command !== undefined) {
    return (command.arity > 0 ? request.length === command.arity : request.length >= -command.arity) ? command : wrongArity(name);
  }
  if (isMissing(name)) notModelled(`the command ${name.replace("|", " ").toUpperCase()}`);
  if (withSubcommands.has(name)) wrongArity(name);
  const first = request[0]!;
  if (name !== first.toLowerCase()) refuse(`unknown subcommand '${request[1]!.slice(0, 128)}'. Try ${first.toUpperCase()} HELP.`);
  let shown = "";
  for (const word of request.slice(1)) if (shown.length < 128) shown += `'${word.slice(0, 128 - shown.length)}' `;
  refuse(`unknown command '${first.slice(0, 128)}', with args beginning with: ${shown}`);
}
