/** The option `message`, which limits a fault on links to some types of messages. */

import { z } from "zod";
import type { Cluster, Problem } from "./fault.ts";

export interface MessageItem {
  readonly message?: string | readonly string[] | undefined;
}

/** In a plan. Absent: all messages. */
export type MessageFilter = { readonly types?: readonly string[] };

const error = "expected the type of a message such as AppendEntries, or a list of types";
const type = z.string({ error }).min(1, { error });

export const messageOption = z
  .union([type, z.array(type).min(1, { error })], { error })
  .describe("only messages whose `type` is this one, or one of this list (default: all messages, requests and responses)")
  .meta({ examples: ["AppendEntries", ["RequestVote", "RequestVoteResponse"]] })
  .optional();

export function checkMessage({ message }: MessageItem, { usesTcp }: Cluster): readonly Problem[] {
  if (message === undefined || usesTcp !== true) return [];
  const sentence = 'the nodes of an app exchange bytes over TCP, which have no message type; remove "message"';
  return [{ path: ["message"], code: "transport", message: sentence }];
}

export function filterOf({ message }: MessageItem): MessageFilter {
  return message === undefined ? {} : { types: [message].flat() };
}
