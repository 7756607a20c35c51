/**
 * Limits the requests that the tabs of a profile have open to one origin. Each tab has connections of its own, because it is a machine
 * of its own. So the limit counts requests, which is the same: in a browser, an idle connection would serve any tab.
 */

import { chromiumPolicy } from "./policy.ts";

export class ConnectionSlots {
  /** In the order of their arrival. The first ones have a slot. */
  private readonly requests: { readonly onTurn: () => void }[] = [];

  /** Joins the queue. `onTurn` is called only if the request has to wait. `leave` gives up its slot or its place. */
  join(onTurn: () => void): { readonly mustWait: boolean; leave(): void } {
    const { requests } = this;
    const { maxConnections } = chromiumPolicy;
    const request = { onTurn };
    const leave = (): void => {
      const index = requests.indexOf(request);
      if (index < 0) return;
      requests.splice(index, 1);
      if (index < maxConnections) requests[maxConnections - 1]?.onTurn();
    };
    return { mustWait: requests.push(request) > maxConnections, leave };
  }
}
