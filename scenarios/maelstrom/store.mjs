/**
 * Keys, logs, ids and transactions, all kept in one value of the service lin-kv. With STORE=seq-kv, its reads are stale. With BUG=blind,
 * it writes that value back without comparing it.
 */

import { ask, serve } from "./node.mjs";

const store = process.env.STORE ?? "lin-kv";
const refusal = (code, text) => ({ type: "error", code, text });

/** Makes a handler of a function that changes the state and returns the answer. */
const atomically = (change) => async (request) => {
  for (;;) {
    const { value: from = {} } = await ask(store, { type: "read", key: "state" });
    const to = structuredClone(from);
    const answer = change(to, request);
    if (JSON.stringify(to) === JSON.stringify(from)) return answer;
    const write =
      process.env.BUG === "blind" ? { type: "write", value: to } : { type: "cas", from, to, create_if_not_exists: true };
    if ((await ask(store, { key: "state", ...write })).type !== "error") return answer;
  }
};

function step(state, [f, key, value]) {
  if (f === "r") return [f, key, state[key] ?? null];
  state[key] = f === "w" ? value : [...(state[key] ?? []), value];
  return [f, key, value];
}

const mapValues = (object, each) => Object.fromEntries(Object.entries(object).map(([key, value]) => [key, each(value, key)]));

serve({
  echo: ({ echo }) => ({ echo }),
  generate: async () => ({ id: (await ask("lin-tso", { type: "ts" })).ts }),
  read: atomically((state, { key }) => (key in state ? { value: state[key] } : refusal(20, "no such key"))),
  write: atomically((state, { key, value }) => {
    state[key] = value;
  }),
  cas: atomically((state, { key, from, to }) => {
    if (state[key] !== from) return refusal(key in state ? 22 : 20, `found ${state[key]}`);
    state[key] = to;
  }),
  txn: atomically((state, { txn }) => ({ txn: txn.map((one) => step(state, one)) })),
  send: atomically((state, { key, msg }) => {
    state[key] ??= [];
    return { offset: state[key].push(msg) - 1 };
  }),
  poll: atomically((state, { offsets }) => ({
    msgs: mapValues(offsets, (from, key) => (state[key] ?? []).map((msg, offset) => [offset, msg]).slice(from, from + 5)),
  })),
  commit_offsets: atomically((state, { offsets }) => {
    state.committed = { ...state.committed, ...offsets };
  }),
  list_committed_offsets: atomically((state) => ({ offsets: state.committed ?? {} })),
});
