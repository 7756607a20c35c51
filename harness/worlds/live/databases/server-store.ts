/** A store whose work is all done in the supervisor, next to the connection. The thread of the run only keeps its states. */

import type { Contents, Store } from "../../app/probe/store.ts";

/** Like `Store`, but asynchronous. `State` must be JSON. */
export interface ServerStore<State extends Contents> {
  read(): Promise<State>;
  restore(state: State): Promise<boolean>;
  shiftSequences?(factor: number): Promise<void>;
}

export type StoreCall =
  | { readonly method: "read" }
  | { readonly method: "restore"; readonly state: Contents }
  | { readonly method: "shiftSequences"; readonly factor: number };

/** The side of the supervisor. */
export async function callStore(store: ServerStore<Contents>, call: StoreCall): Promise<Contents | boolean> {
  if (call.method === "read") return store.read();
  if (call.method === "restore") return store.restore(call.state);
  await store.shiftSequences?.(call.factor);
  return true;
}

/** The side of the run. */
export function remoteStore(ask: (call: StoreCall) => Contents | boolean | undefined): Store {
  return {
    read: () => ask({ method: "read" }) as Contents | undefined,
    restore: (state) => ask({ method: "restore", state }) === true,
    shiftSequences: (factor) => void ask({ method: "shiftSequences", factor }),
  };
}
