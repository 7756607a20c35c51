/** Reaches the observer inside a real server, by requests that the agent handles before the app sees them. */

import type { HttpRequest } from "../../../hosts/common/api-client/http.ts";
import type { RawRoute } from "../observe/adapter.ts";
import { emptyObservation, type Observation } from "../observe/tracking.ts";

export const observerPath = "/.seedquake/observer";

export type ObserverCall =
  | { readonly method: "begin"; readonly json: string | undefined; readonly isTracked: boolean }
  | { readonly method: "end" | "routes" };

export class RemoteObserver {
  private readonly send: (request: HttpRequest) => unknown;

  /** `send` returns the response, if there is one. */
  constructor(send: (request: HttpRequest) => unknown) {
    this.send = send;
  }

  /** Observes the one request that `send` makes. `json`: the text of its body. */
  request<T>(json: string | undefined, isTracked: boolean, send: () => T): [T, Observation] {
    this.call({ method: "begin", json, isTracked });
    return [send(), this.call<Observation>({ method: "end" }) ?? emptyObservation()];
  }

  routes(): RawRoute[] {
    return this.call<RawRoute[]>({ method: "routes" }) ?? [];
  }

  /** Undefined if the server has died, or has no agent. It is a GET, because the run counts other requests as writes. */
  private call<Result>(body: ObserverCall): Result | undefined {
    return Object(this.send({ f: `GET ${observerPath}`, url: observerPath, body })).body?.observed;
  }
}
