/** The commands that publish and subscribe. */

import { type Call, type ChannelKind, type Command, type Commands, controls, type RedisSession, reads } from "../call.ts";
import { refuse } from "../errors.ts";
import { matchesGlob } from "../glob.ts";
import { encode, push, type Reply } from "../resp.ts";

function confirmation({ name, session }: Call, kind: ChannelKind, channel: string | null): Reply {
  const { subscriptions } = session;
  return push(
    name,
    channel,
    kind === "shard" ? subscriptions.shard.size : subscriptions.channel.size + subscriptions.pattern.size,
  );
}

const subscribes = (kind: ChannelKind): Command =>
  controls(-2, (call, channels) => ({
    kind: "several",
    items: channels.map((channel) => {
      call.session.subscriptions[kind].add(channel);
      return confirmation(call, kind, channel);
    }),
  }));

const unsubscribes = (kind: ChannelKind): Command =>
  controls(-1, (call, named) => {
    const subscribed = call.session.subscriptions[kind];
    const items = (named.length > 0 ? named : [...subscribed]).map((channel) => {
      subscribed.delete(channel);
      return confirmation(call, kind, channel);
    });
    return items.length > 0 ? { kind: "several", items } : confirmation(call, kind, null);
  });

const publishes = (kind: "channel" | "shard"): Command =>
  reads(3, (call, [channel, message]) => {
    let count = 0;
    const tell = (session: RedisSession, ...words: string[]): void => {
      session.output += encode(push(...words, channel, message), session.protocol);
      count++;
    };
    for (const session of call.server.sessions) {
      if (session.subscriptions[kind].has(channel)) tell(session, kind === "shard" ? "smessage" : "message");
      if (kind === "shard") continue;
      for (const pattern of session.subscriptions.pattern) if (matchesGlob(pattern, channel)) tell(session, "pmessage", pattern);
    }
    // The subscribers of replicas hear it too.
    if (call.server.primary === undefined && call.server.replicas.size > 0) call.logAs = [call.name, channel, message];
    return count;
  });

const everySubscription = ({ server }: Call, kind: ChannelKind): string[] =>
  [...server.sessions].flatMap((session) => [...session.subscriptions[kind]]);

const listsChannels = (kind: ChannelKind): Command =>
  reads(-2, (call, args) => {
    if (args.length > 1)
      refuse(`unknown subcommand or wrong number of arguments for '${call.name.split("|")[1]}'. Try PUBSUB HELP.`);
    return [...new Set(everySubscription(call, kind))].filter(
      (channel) => args[0] === undefined || matchesGlob(args[0], channel),
    );
  });

const countsSubscribers = (kind: ChannelKind): Command =>
  reads(-2, (call, channels) => {
    const all = everySubscription(call, kind);
    return channels.flatMap((channel) => [channel, all.filter((other) => other === channel).length]);
  });

export const channelCommands: Commands = {
  subscribe: subscribes("channel"),
  psubscribe: subscribes("pattern"),
  ssubscribe: subscribes("shard"),
  unsubscribe: unsubscribes("channel"),
  punsubscribe: unsubscribes("pattern"),
  sunsubscribe: unsubscribes("shard"),
  publish: publishes("channel"),
  spublish: publishes("shard"),
  "pubsub|channels": listsChannels("channel"),
  "pubsub|shardchannels": listsChannels("shard"),
  "pubsub|numsub": countsSubscribers("channel"),
  "pubsub|shardnumsub": countsSubscribers("shard"),
  "pubsub|numpat": reads(2, (call) => new Set(everySubscription(call, "pattern")).size),
};
