/** The commands for Lua scripts, such as EVAL, and the library `redis` that scripts call. */

import { createHash } from "node:crypto";
import { type Call, type Command, type Commands, controls, quiet } from "../call.ts";
import { CommandError, notModelled, refuse, refuseAs } from "../errors.ts";
import { cjson, cmsgpack } from "../lua/codecs.ts";
import { compile, type Script } from "../lua/compile.ts";
import { base, math, standardLibraries } from "../lua/standard.ts";
import { asString, fail, type Given, LuaError, library, running, Table, type Value } from "../lua/values.ts";
import { formatScore, minLong } from "../numbers.ts";
import { error, errorOf, ok, type Reply, status } from "../resp.ts";
import { integer } from "./arguments.ts";

export const sha1 = (text: string): string => createHash("sha1").update(text, "latin1").digest("hex");
/** Compiled scripts hold no state, so runs share them. */
const compiled = new Map<string, Script>();

function load({ server }: Call, source: string): string {
  if (source.startsWith("#!")) notModelled("a script that begins with #!");
  const sha = sha1(source);
  try {
    if (!compiled.has(sha)) compiled.set(sha, compile(source));
  } catch (thrown) {
    if (!(thrown instanceof Error && "line" in thrown)) throw thrown;
    refuse(`Error compiling script (new function): user_script:${thrown.message.replace(/^\[(\d+):\d+\]/, "$1:")}`);
  }
  server.scripts.set(sha, source);
  return sha;
}

function toLua(reply: Reply): Value {
  if (reply === null) return false;
  if (typeof reply !== "object") return typeof reply === "string" ? reply : Number(reply);
  if (Array.isArray(reply)) return new Table(reply.map(toLua));
  if (reply.kind === "null-array") return false;
  if (reply.kind === "double") return formatScore(reply.value);
  if ("text" in reply)
    return reply.kind === "verbatim" ? reply.text : new Table([], { [reply.kind === "error" ? "err" : "ok"]: reply.text });
  return toLua(reply.kind === "map" || reply.kind === "pairs" ? reply.items.flat(1) : (reply.items as Reply[]));
}

/** A table may hold itself. */
const deepestReply = 200;

function toReply(value: Value, depth = 0): Reply {
  if (depth > deepestReply) return error("ERR reached lua stack limit");
  if (typeof value === "number") return Math.abs(value) < 2 ** 63 ? BigInt(Math.trunc(value)) : minLong;
  if (!(value instanceof Table)) return typeof value === "string" ? value : value === true ? 1 : null;
  const [err, text, end] = [value.get("err"), value.get("ok"), value.list.indexOf(undefined)];
  if (typeof err === "string") return error(err);
  return typeof text === "string"
    ? status(text)
    : value.list.slice(0, end < 0 ? undefined : end).map((item) => toReply(item, depth + 1));
}

function send({ server, session, name }: Call, { all }: Given): Reply {
  if (all.length === 0) return error("ERR Please specify at least one argument for this redis lib call");
  const request = all.map((value) => (typeof value === "number" ? formatScore(value) : value));
  if (!request.every((word) => typeof word === "string"))
    return error("ERR Lua redis lib command arguments must be strings or integers");
  try {
    const command = server.lookUp(request);
    if (command.isBarredFromScripts) return error("ERR This Redis command is not allowed from script");
    if (command.writes && name.endsWith("_ro")) return error("ERR Write commands are not allowed from read-only scripts.");
  } catch (thrown) {
    if (!(thrown instanceof CommandError)) throw thrown;
    if (thrown.message.startsWith("ERR unknown")) return error("ERR Unknown Redis command called from script");
    return error(
      thrown.message.startsWith("ERR") ? "ERR Wrong number of args calling Redis command from script" : thrown.message,
    );
  }
  return server.runInside(session, request);
}

const missing = ["struct", "coroutine", "loadstring", "load", "xpcall", "rawset", "getmetatable", "collectgarbage", "_G"];

/** The call of the script that runs. Scripts never overlap, and cannot change the global variables, so all share one table of those. */
let current: Call | undefined;
let sharedGlobals: Table | undefined;

function makeGlobals(): Table {
  const redis = library(
    {
      call(given) {
        const reply = send(current!, given);
        if (errorOf(reply) !== undefined) throw new LuaError(toLua(reply));
        return toLua(reply);
      },
      pcall: (given) => toLua(send(current!, given)),
      error_reply: (given) => toLua(error(given.string(0).replace(/^-/, "").replace(/^\S*$/, "ERR $&"))),
      status_reply: (given) => toLua(status(given.string(0))),
      sha1hex: (given) => sha1(given.string(0)),
      log: () => [],
      replicate_commands: () => true,
      setresp: (given) => (given.number(0) === 2 ? [] : notModelled("redis.setresp(3)")),
    },
    { LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING: 3 },
  );
  const random = (given: Given): number => {
    const [fraction, count] = [current!.server.draw(2 ** 31) / 2 ** 31, given.all.length];
    const low = count > 1 ? given.integer(0) : 1;
    return count === 0 ? fraction : low + Math.floor(fraction * (given.integer(count - 1) - low + 1));
  };
  const libraries = {
    ...standardLibraries,
    math: library({ ...math, random }, { huge: Infinity, pi: Math.PI }),
    cjson,
    cmsgpack,
    redis,
  };
  for (const [name, table] of Object.entries(libraries)) {
    table.meta ??= library({ __index: (given) => notModelled(`${name}.${given.string(1)} in a script`) });
  }
  const globals = library(base, libraries);
  globals.meta = library({
    __index: (given) =>
      missing.includes(given.string(1))
        ? notModelled(`${given.string(1)} in a script`)
        : fail(`Script attempted to access nonexistent global variable '${given.string(1)}'`),
  });
  return globals;
}

const evaluates = (isBySha: boolean): Command =>
  controls(-3, (call, [script, text, ...words]) => {
    const count = integer(text);
    if (count > words.length) refuse("Number of keys can't be greater than number of args");
    if (count < 0) refuse("Number of keys can't be negative");
    const sha = isBySha ? script.toLowerCase() : load(call, script);
    if (!call.server.scripts.has(sha)) refuseAs("NOSCRIPT No matching script. Please use EVAL.");
    Object.assign(running, { line: 0, steps: 0, depth: 0 });
    current = call;
    sharedGlobals ??= makeGlobals();
    sharedGlobals.others.set("KEYS", new Table(words.slice(0, count))).set("ARGV", new Table(words.slice(count)));
    try {
      return toReply(compiled.get(sha)!(sharedGlobals));
    } catch (thrown) {
      if (!(thrown instanceof LuaError)) throw thrown;
      const { value, line } = thrown;
      return error(
        `${value instanceof Table ? asString(value.get("err")) : `ERR ${asString(value)}`} script: ${sha}, on @user_script:${line}.`,
      );
    } finally {
      current = undefined;
      call.session.db = call.db.index;
    }
  });

export const scriptCommands: Commands = {
  eval: evaluates(false),
  eval_ro: evaluates(false),
  evalsha: evaluates(true),
  evalsha_ro: evaluates(true),
  "script|load": quiet(controls(3, (call, [source]) => load(call, source))),
  "script|exists": quiet(controls(-3, ({ server }, shas) => shas.map((sha) => Number(server.scripts.has(sha.toLowerCase()))))),
  "script|flush": controls(-2, ({ server }) => {
    server.scripts.clear();
    return ok;
  }),
};
