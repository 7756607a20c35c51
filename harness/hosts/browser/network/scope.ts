/** What the network APIs need from the global scope that uses them. */

import type { PageLoad } from "../page-load.ts";

/** Nothing here belongs to a document. */
export type NetworkScope = Pick<
  PageLoad,
  | "app"
  | "machine"
  | "profile"
  | "url"
  | "baseUrl"
  | "isAlive"
  | "isOnline"
  | "onNetwork"
  | "onEnd"
  | "post"
  | "afterTask"
  | "hopMs"
  | "random"
  | "now"
  | "state"
>;
