/** The commands about a connection: greetings, names, and the list of clients. */

import { type Call, type Commands, controls, quiet, type RedisSession, reads, version } from "../call.ts";
import { notModelled, refuse, refuseAs, syntaxError, wrongArity } from "../errors.ts";
import { error, fields, ok, type Reply, status } from "../resp.ts";
import { atLeast, integer, Options, oneOf } from "./arguments.ts";
import { databaseAt } from "./keys.ts";
import { discard } from "./transactions.ts";

function rename(session: RedisSession, name: string): Reply {
  if (/[^!-~]/.test(name)) refuse("Client names cannot contain spaces, newlines or special characters.");
  session.name = name;
  return ok;
}

function hello({ session, server }: Call, args: readonly string[]): Reply {
  const protocol = args.length > 0 ? integer(args[0]!, "Protocol version is not an integer or out of range") : session.protocol;
  if (protocol !== 2 && protocol !== 3) refuseAs("NOPROTO unsupported protocol version");
  for (const options = new Options(args.slice(1)); options.left > 0;) {
    if (options.take("setname", 1)) rename(session, options.next());
    else if (options.take("auth", 2)) {
      options.next();
      options.next();
    } else refuse(`Syntax error in HELLO option '${options.next()}'`);
  }
  session.protocol = protocol;
  const role = server.primary === undefined ? "master" : "replica";
  return fields({ server: "redis", version, proto: protocol, id: session.id, mode: "standalone", role, modules: [] });
}

const typeOf = (session: RedisSession): string => (session.isSubscribed ? "pubsub" : "normal");

function clientType(text: string): string {
  return /^(?:normal|pubsub|master|replica|slave)$/i.test(text) ? text.toLowerCase() : refuse(`Unknown client type '${text}'`);
}

function describe({ now, server }: Call, sessions: readonly RedisSession[]): Reply {
  const lines = sessions.map((session) => {
    const { id, peer, name, openedMs, db, subscriptions, queued, lastCommand, protocol } = session;
    const flags = `${session.isSubscribed ? "P" : ""}${queued ? "x" : ""}${server.isBlocked(session) ? "b" : ""}` || "N";
    const counts = `sub=${subscriptions.channel.size} psub=${subscriptions.pattern.size} ssub=${subscriptions.shard.size}`;
    const age = Math.floor((now - openedMs) / 1000);
    return `id=${id} addr=${peer.address} name=${name} age=${age} idle=0 flags=${flags} db=${db} ${counts} multi=${queued?.length ?? -1} cmd=${lastCommand} user=default resp=${protocol}\n`;
  });
  return { kind: "verbatim", text: lines.join("") };
}

function kill({ server, session }: Call, args: readonly string[]): Reply {
  const isOldForm = args.length === 1;
  let chosen = [...server.sessions];
  let sparesItself = !isOldForm;
  for (const options = new Options(isOldForm ? ["addr", ...args] : args); options.left > 0;) {
    const [filter, value] = [oneOf(options.next(), "id", "addr", "type", "skipme", "user", "laddr"), options.next()];
    if (filter === "id") chosen = chosen.filter(({ id }) => id === atLeast(1, value, "client-id should be greater than 0"));
    else if (filter === "addr") chosen = chosen.filter(({ peer }) => peer.address === value);
    else if (filter === "type") chosen = chosen.filter((other) => typeOf(other) === clientType(value));
    else if (filter === "skipme") sparesItself = oneOf(value, "yes", "no") === "yes";
    else notModelled(`CLIENT KILL with ${filter.toUpperCase()}`);
  }
  if (sparesItself) chosen = chosen.filter((other) => other !== session);
  for (const other of chosen) other.isClosing = true;
  return !isOldForm ? chosen.length : chosen.length > 0 ? ok : refuse("No such client");
}

const greetings: Commands = {
  hello: controls(-1, hello),
  auth: controls(-2, (_, args) => (args.length > 2 ? syntaxError() : ok)),
  ping: reads(-1, ({ session }, args) => {
    if (args.length > 1) wrongArity("ping");
    return session.isSubscribed && session.protocol === 2 ? ["pong", args[0] ?? ""] : (args[0] ?? status("PONG"));
  }),
  echo: reads(2, (_, [text]) => text),
  select: reads(2, (call, [index]) => {
    call.session.db = databaseAt(call, index).index;
    return ok;
  }),
  quit: controls(-1, ({ session }) => {
    session.isClosing = true;
    return ok;
  }),
  reset: controls(1, ({ session }) => {
    discard(session);
    for (const subscribed of Object.values(session.subscriptions)) subscribed.clear();
    Object.assign(session, { db: 0, protocol: 2, name: "" });
    return status("RESET");
  }),
  "client|id": controls(2, ({ session }) => session.id),
  "client|getname": controls(2, ({ session }) => session.name || null),
  "client|setname": controls(3, ({ session }, [name]) => rename(session, name)),
  "client|no-evict": controls(3, (_, [word]) => oneOf(word, "on", "off") && ok),
  "client|info": controls(2, (call) => describe(call, [call.session])),
  "client|list": controls(-2, (call, args) => {
    const options = new Options(args);
    let chosen = [...call.server.sessions];
    if (options.left === 2 && options.take("type")) chosen = chosen.filter((other) => typeOf(other) === clientType(args[1]));
    else if (options.take("id", 1)) {
      const ids = options.rest().map((text) => integer(text, "Invalid client ID"));
      chosen = chosen.filter(({ id }) => ids.includes(id));
    } else if (options.left > 0) syntaxError();
    return describe(call, chosen);
  }),
};

export const connectionCommands: Commands = {
  ...Object.fromEntries(Object.entries(greetings).map(([name, command]) => [name, quiet(command)])),
  "client|kill": controls(-3, kill),
  "client|unblock": controls(-3, ({ server }, [text, how = "timeout"]) => {
    if (!/^(?:timeout|error)$/i.test(how)) refuse("CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    const id = integer(text);
    const session = [...server.sessions].find((other) => other.id === id && server.isBlocked(other));
    if (session === undefined) return 0;
    server.unblock(session, how.toLowerCase() === "error" ? error("UNBLOCKED client unblocked via CLIENT UNBLOCK") : undefined);
    return 1;
  }),
};
