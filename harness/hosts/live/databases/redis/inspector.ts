/** Cuts connections to Redis into commands, and executes the commands of the store. */

import type { Contents } from "../../../common/store.ts";
import { cut } from "../../../simulated-databases/cut.ts";
import { encode, RequestReader } from "../../../simulated-databases/redis/resp.ts";
import { textOf } from "../../../simulated-databases/redis/tables.ts";
import { OwnConnection } from "../connection.ts";
import type { ClientPiece, Conversation, Inspector, Outcome, ServerPiece } from "../database.ts";
import { type ServerStore, withStableTables } from "../server-store.ts";
import { type Commands, replyAt, replyLength, type Value } from "./replies.ts";
import { redisStore } from "./store.ts";

/** After these, replies no longer match commands one by one. */
const endsPairing = /^(?:[PS]?SUBSCRIBE|MONITOR|CLIENT REPLY)\b/i;
/** Commands about the connection or the server, and those that workers block on. */
const withoutKeys =
  /^(?:AUTH|HELLO|CLIENT|SELECT|PING|ECHO|INFO|QUIT|RESET|CONFIG|COMMAND|SCRIPT|FUNCTION|MULTI|EXEC|DISCARD|UNWATCH|TIME|WAIT|S?PUBLISH|KEYS|SCAN|XREAD.*|B[LRZ].*)$/;
const onlyReads =
  /^(?:[HM]?GET|HMGET|HGETALL|GETRANGE|GETBIT|HKEYS|HVALS|WATCH|TYPE|P?TTL|H?EXISTS|LINDEX|LPOS|SMEMBERS|SM?ISMEMBER|PFCOUNT|.*(?:LEN|CARD|COUNT|SCAN|SCORE|RANK|_RO)|[LXZ](?:REV)?RANGE(?:BY.*)?)$/;

function keysOf(verb: string, args: readonly string[]): readonly string[] {
  if (withoutKeys.test(verb)) return [];
  if (/^(?:EVAL|FCALL)/.test(verb)) return args.slice(2, 2 + Number(args[1]));
  return /^(?:DEL|UNLINK|MGET|EXISTS|WATCH)$/.test(verb) ? args : args.slice(0, 1);
}

class RedisConversation implements Conversation {
  private readonly requests = new RequestReader();
  private received = "";
  private running: Pick<Outcome, "reads" | "writes"> | undefined;
  private inTransaction = false;
  private isPaired = true;

  fromClient(bytes: Buffer): void {
    this.requests.add(bytes.toString("latin1"));
  }

  next(): ClientPiece | undefined {
    const words = this.running === undefined ? this.requests.next() : undefined;
    if (words === undefined) return undefined;
    const bytes = Buffer.from(encode(words), "latin1");
    this.isPaired &&= !endsPairing.test(words.slice(0, 2).join(" "));
    if (!this.isPaired) return { bytes };
    const verb = words[0]!.toUpperCase();
    const args = words.slice(1, 30).map(textOf);
    const keys = keysOf(verb, args);
    this.running = onlyReads.test(verb) ? { reads: keys } : { writes: keys };
    this.inTransaction = verb === "MULTI" || (this.inTransaction && verb !== "EXEC" && verb !== "DISCARD");
    const shown = /^(?:AUTH|HELLO)$/.test(verb) ? [] : args.map((word) => cut(word.replace(/\s+/g, " "), 60));
    const description = { language: "command", verb, text: cut([verb, ...shown].join(" "), 300) } as const;
    return { bytes, statement: { description, shape: [verb, ...keys].join(" "), touchesData: keys.length > 0 } };
  }

  fromServer(bytes: Buffer): readonly ServerPiece[] {
    const pieces: ServerPiece[] = [];
    this.received += bytes.toString("latin1");
    for (let reply = replyAt(this.received, 0); reply !== undefined; reply = replyAt(this.received, 0)) {
      const { running, inTransaction } = this;
      const own = Buffer.from(this.received.slice(0, reply.end), "latin1");
      this.received = this.received.slice(reply.end);
      if (running === undefined || reply.type === ">") {
        pieces.push({ bytes: own });
        continue;
      }
      this.running = undefined;
      const text = cut(reply.value === null ? "nil" : textOf(String(reply.value)), 90);
      pieces.push({
        bytes: own,
        outcome: { ...running, inTransaction, ...(reply.type === "-" ? { error: text } : { result: text }) },
      });
    }
    return pieces;
  }
}

export class RedisInspector implements Inspector<Commands, Value[]> {
  readonly store: ServerStore<Contents> = withStableTables(redisStore((commands) => this.query(commands)));
  private readonly connection: OwnConnection;

  constructor(port: number) {
    this.connection = new OwnConnection(port, replyLength);
  }

  converse(): Conversation {
    return new RedisConversation();
  }

  close(): void {
    this.connection.close();
  }

  query(commands: Commands): Promise<Value[]> {
    return this.connection.inTurn(async ({ send, receive }) => {
      send(Buffer.from(commands.map((words) => encode([...words])).join(""), "latin1"));
      const values: Value[] = [];
      while (values.length < commands.length) {
        const { type, value } = replyAt((await receive()).toString("latin1"), 0)!;
        if (type === "-") throw new Error(String(value));
        values.push(value);
      }
      return values;
    });
  }
}
