/** The commands about the server as a whole: its description, its settings and its replicas. */

import { type Call, type Commands, controls, quiet, reads, version, Wait } from "../call.ts";
import { notModelled, refuse, wrongArity } from "../errors.ts";
import { matchesGlob } from "../glob.ts";
import { map, ok } from "../resp.ts";
import { inPairs, integer, timeoutInMs } from "./arguments.ts";

export const port = 6379;

type Section = Readonly<Record<string, string | number>>;

function sections({ server, now }: Call): Readonly<Record<string, Section>> {
  const { primary, replicas, settings, sessions, databases } = server;
  const role: Section =
    primary === undefined
      ? { role: "master" }
      : { role: "slave", master_host: primary.address, master_port: port, master_link_status: primary.isUp ? "up" : "down" };
  return {
    Server: {
      redis_version: version,
      redis_mode: "standalone",
      os: "Linux",
      arch_bits: 64,
      tcp_port: port,
      uptime_in_seconds: Math.floor((now - server.startedMs) / 1000),
    },
    Clients: { connected_clients: sessions.size, blocked_clients: [...sessions].filter((one) => server.isBlocked(one)).length },
    Memory: { used_memory: 1_048_576, used_memory_human: "1.00M", maxmemory: 0, maxmemory_policy: "noeviction" },
    Persistence: {
      loading: Number(server.isLoading),
      aof_enabled: Number(settings["appendonly"] === "yes"),
      ...(server.isLoading && { loading_eta_seconds: 1 }),
    },
    Replication: {
      ...role,
      connected_slaves: replicas.size,
      ...Object.fromEntries(
        [...replicas].map(({ address, offset }, i) => [
          `slave${i}`,
          `ip=${address},port=${port},state=online,offset=${offset},lag=0`,
        ]),
      ),
      master_repl_offset: server.offset,
    },
    Cluster: { cluster_enabled: 0 },
    Keyspace: Object.fromEntries(
      databases
        .filter(({ size }) => size > 0)
        .map((db) => [`db${db.index}`, `keys=${db.size},expires=${db.expiries.size},avg_ttl=0`]),
    ),
  };
}

export const administrationCommands: Commands = {
  info: quiet(
    reads(-1, (call, args) => {
      const asked = args.map((word) => word.toLowerCase());
      const isAll = asked.length === 0 || asked.some((word) => ["all", "default", "everything"].includes(word));
      const texts = Object.entries(sections(call))
        .filter(([title]) => isAll || asked.includes(title.toLowerCase()))
        .map(([title, lines]) => [`# ${title}`, ...Object.entries(lines).map((line) => line.join(":")), ""].join("\r\n"));
      return { kind: "verbatim", text: texts.join("\r\n") };
    }),
  ),
  time: reads(1, ({ now }) => [String(Math.floor(now / 1000)), String((now % 1000) * 1000)]),
  role: quiet(
    controls(1, ({ server: { primary, replicas, offset } }) =>
      primary === undefined
        ? ["master", offset, [...replicas].map((replica) => [replica.address, String(port), String(replica.offset)])]
        : ["slave", primary.address, port, primary.isUp ? "connected" : "connect", offset],
    ),
  ),
  "config|get": quiet(
    controls(-3, ({ server }, patterns) =>
      map(
        Object.entries(server.settings).filter(([name]) => patterns.some((pattern) => matchesGlob(pattern.toLowerCase(), name))),
      ),
    ),
  ),
  "config|set": controls(-4, ({ server }, args) => {
    if (args.length % 2 === 1) wrongArity("config|set");
    const changed = inPairs(args).find(([name, value]) => server.settings[name.toLowerCase()] !== value.toLowerCase());
    return changed === undefined ? ok : notModelled(`CONFIG SET ${changed.join(" ")}`);
  }),
  wait: controls(3, ({ server, session }, args) => {
    if (server.primary !== undefined) {
      refuse(
        "WAIT cannot be used with replica instances. Please also note that since Redis 4.0 if a replica is configured to be writable (which is not the default) writes to replicas are just local and are not propagated.",
      );
    }
    const [wanted, timeoutMs] = [integer(args[0]), timeoutInMs(args[1])];
    const count = (): number => [...server.replicas].filter(({ offset }) => offset >= session.offset).length;
    return count() >= wanted ? count() : new Wait({ keys: [], timeoutMs, again: () => ["wait", ...args], otherwise: count });
  }),
};
