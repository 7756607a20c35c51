/** A role that is a page in a simulated browser, as an app's file describes it. */

import type { AppRole } from "./roles.ts";

/**
 * A page whose tabs are the role's nodes: `tab1`, `tab2` ... for a role named `tab`, with the tabs of `profile1` before the tabs
 * of `profile2`.
 */
export interface PageRole extends Pick<AppRole, "env" | "replace"> {
  /**
   * The page's script, relative to the file that defines the app. Its imports are resolved in the same way as by a bundler for
   * browsers. With an HTML file, the page has a DOM. A list such as `["./index.html", "./glue.ts"]` adds scripts to that file, which run
   * before or after its own modules, in the order of the list.
   */
  readonly page: string | readonly string[];
  /** The number of browser profiles. The tabs of one profile share its storage, cookies, locks, channels and network. Default: 1. */
  readonly profiles?: number;
  /** The number of tabs in each profile. Default: 1. */
  readonly tabs?: number;
  /**
   * The page's URL, which decides its origin and the meaning of relative URLs. Default: "https://app.test/", which leads to the first port of
   * the first role that is neither a page nor a database.
   */
  readonly url?: string;
  /** A page has `profiles` and `tabs` instead. */
  readonly nodes?: never;
  /** Nothing connects to a page. */
  readonly hosts?: never;
}
