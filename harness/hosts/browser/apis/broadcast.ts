/** BroadcastChannel. A message goes to the channels that are open when it is posted, and arrives even if its sender has ended meanwhile. */

import { inspect } from "node:util";
import { cloneContent } from "../../../sim/model/contents.ts";
import { shortened } from "../../../text/data.ts";
import { defineHandlers } from "../../nodejs/events.ts";
import { clone } from "../clone.ts";
import type { PageLoad } from "../page-load.ts";
import { dispatch, eventClasses, PageTarget } from "./events.ts";

interface OpenChannel {
  readonly name: string;
  readonly load: PageLoad;
  readonly target: EventTarget;
  /** The messages that are on their way to it. */
  readonly pending: { readonly from: string; readonly data: unknown }[];
}

/** The open channels of one origin in one profile, oldest first. */
class Channels {
  readonly open = new Map<EventTarget, OpenChannel>();
}

const show = (data: unknown): string => shortened(inspect(data, { depth: 2, breakLength: Number.POSITIVE_INFINITY }), 60);

function broadcast({ open }: Channels, sender: OpenChannel, message: unknown): void {
  const { name, load } = sender;
  const data = clone(message);
  // Chromium drops it, although the worker can still post to its ports.
  if (load.worker !== undefined && load.isLeaving) return;
  const receivers = [...open.values()].filter((other) => other !== sender && other.name === name);
  load.state("channel-post", () => ({
    text: `broadcasts ${show(data)} on ${JSON.stringify(name)}`,
    line: load.sourceLine(),
    subject: name,
    contents: [cloneContent(data)],
    sentTo: [...new Set(receivers.map((one) => one.load.id))].filter((id) => id !== load.id),
    missedBy: load.profile.slots.flatMap(({ id }) => (id === load.id || receivers.some((one) => one.load.id === id) ? [] : id)),
  }));
  for (const { load: other, target, pending } of receivers) {
    pending.push({ from: load.id, data });
    const deliver = (): void => {
      const init = { data: clone(pending.shift()!.data), origin: load.url.origin };
      if (open.has(target)) dispatch(other, target, new eventClasses.MessageEvent("message", init));
    };
    other.post("broadcast", deliver, other === load ? 0 : other.hopMs());
  }
}

export function createBroadcastChannel(load: PageLoad): unknown {
  const channels = load.profile.shared(load.url.origin, Channels, () => new Channels());
  load.onEnd.push(() => {
    for (const { name, load: owner, target, pending } of channels.open.values()) {
      if (owner !== load) continue;
      channels.open.delete(target);
      for (const { from, data } of pending) {
        const text = (): string => `ends before it gets the broadcast ${show(data)} from ${from} on ${JSON.stringify(name)}`;
        load.state("channel-miss", () => ({ text: text(), subject: name, contents: [cloneContent(data)] }));
      }
    }
  });
  class BroadcastChannel extends PageTarget {
    readonly name: string;

    constructor(...args: unknown[]) {
      if (args.length === 0)
        throw new TypeError("Failed to construct 'BroadcastChannel': 1 argument required, but only 0 present.");
      super();
      this.name = String(args[0]);
      channels.open.set(this, { name: this.name, load, target: this, pending: [] });
    }

    postMessage(message: unknown): void {
      const own = channels.open.get(this);
      if (own !== undefined) broadcast(channels, own, message);
      else
        throw new DOMException("Failed to execute 'postMessage' on 'BroadcastChannel': Channel is closed", "InvalidStateError");
    }

    close(): void {
      channels.open.delete(this);
    }
  }
  defineHandlers(BroadcastChannel, ["message", "messageerror"]);
  return BroadcastChannel;
}
