/** The stories of stalls, from runs of small protocols. A node that hides its state stands for a program. */

import { describe, expect, it } from "vitest";
import { faults } from "../../../faults/index.ts";
import type { Context, Node, Protocol, Request } from "../../../protocol.ts";
import { prepare } from "../../../run/prepare.ts";
import { runTraced } from "../../../run/simulate.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { workloads } from "../../../workloads/index.ts";
import { noPaint } from "../../reporter.ts";
import { causeOf } from "../cause.ts";
import { causeLines } from "../lines.ts";

type Message = { readonly type: string; readonly n?: number; readonly request?: Request; readonly value?: number };

function storyOf(create: (ctx: Context<Message>) => Node<Message>, workload: string, more: string, membership = false): string {
  const toy = {
    ...{ name: "toy", description: "", paper: "", transport: "datagram", workloads: [workload], invariants: [], mutants: [] },
    roles: [{ name: "server", default: 2, min: membership ? 1 : 2, membership }],
    client: { target: "leader", tryMs: 200, timeoutMs: 500, retry: false },
    tolerates: () => ({ wiped: 0 }),
    create,
  } as Protocol;
  const catalogue = { protocols: [toy], workloads, faults };
  const text = `protocol: toy\nstrategy: random\nclients: 1\nnetwork: { latency: { constant: 3ms } }\nworkload: { ${workload}: { operations: 6, within: 1s } }\n${more}`;
  const run = runTraced(prepare(loadScenario(text, "toy.yaml", catalogue), catalogue), 1);
  const cause = causeOf(run, workloads.find(({ name }) => name === workload)!)!;
  return [cause.headline, ...causeLines(cause, 500, noPaint)]
    .join("\n")
    .replace(/[\d.]+ ms/g, "T")
    .replace(/ +/g, " ");
}

/** n1 responds when n2 has confirmed. n2 halts when it gets the same checkpoint twice. */
const pair =
  (showsState: boolean) =>
  (ctx: Context<Message>): Node<Message> => {
    const state = { halted: false, checkpoint: 0 };
    return {
      inspect: () => (showsState ? state : {}),
      onStart: () => void (ctx.id === "n1" && ctx.setTimer("checkpoint", 900)),
      onTimer: () => ctx.send("n2", { type: "Checkpoint", n: 1 }),
      onRequest: (request) => (ctx.id === "n1" ? ctx.send("n2", { type: "Copy", request }) : ctx.redirect(request, "n1")),
      onMessage(from, { type, n, request }) {
        if (state.halted) return;
        if (type === "Checkpoint") Object.assign(state, { halted: n === state.checkpoint, checkpoint: n });
        else if (type === "Copy") ctx.send(from, { type: "Copied", request: request! });
        else ctx.reply(request!, null);
        if (type === "Checkpoint") ctx.fact("checkpoint", { n });
      },
    };
  };
const duplicate = "faults: [{ duplicate: n1, share: 100%, at: 899ms, for: 2ms }]";

describe("a client that waits for a server that waits for another", () => {
  it("is explained from the last change of the server that stopped", () => {
    const story = storyOf(pair(true), "requests", duplicate);
    expect(story).toMatch(/^c1 got no response .*\. n2 has (not responded to Copy from n1|sent nothing) since T/);
    expect(story).toMatch(/n2 receives a second copy of Checkpoint \{n: 1\} from n1.* \[halted false -> true\]/);
    expect(story).toMatch(
      /n2 at the end:\n ignored Copy .* from n1 \d+ times since T; it last responded to another Copy at T, with Copied\n/,
    );
    expect(story).toMatch(/did not respond to request from c1 \d+ times since T; it only sent Copy to n2/);
  });

  it("is explained from messages alone if the state is hidden", () => {
    const story = storyOf(pair(false), "requests", duplicate);
    expect(story).toContain("n2 receives a second copy of Checkpoint {n: 1} from n1");
    expect(story).toMatch(/n2 at the end:\n did not respond to Copy .* it last responded to another Copy at T, with Copied/);
    expect(story).not.toContain("ignored");
  });
});

it("does not expect a server to respond to its own messages", () => {
  const story = storyOf(
    (ctx) => ({
      onStart: () => ctx.setTimer("gossip", 100),
      onTimer() {
        ctx.send(ctx.id, { type: "Gossip" });
        ctx.setTimer("gossip", 100);
      },
      onRequest: () => {},
      onMessage: () => {},
    }),
    "requests",
    "",
  );
  expect(story).toMatch(/n\d has not responded to request from c1/);
  expect(story).not.toMatch(/(respond(ed)? to|ignored) Gossip/);
});

it("does not start from a removed server, which may ignore its peers", () => {
  const story = storyOf(
    (ctx) => {
      let isRemoved = false;
      return {
        onStart: () => void (ctx.id === "n1" && ctx.setTimer("ping", 100)),
        onTimer() {
          ctx.send("n2", { type: "Ping" });
          ctx.setTimer("ping", 100);
        },
        onMembershipChange(request) {
          if (ctx.id !== "n2") return ctx.redirect(request, "n2");
          isRemoved = true;
          ctx.reply(request, null);
        },
        onRequest: () => {},
        onMessage: (from, { type }) => void (type === "Ping" && !isRemoved && ctx.send(from, { type: "Pong" })),
      };
    },
    "requests",
    "faults: [{ remove-server: n2, at: 500ms }]",
    true,
  );
  expect(story).toMatch(/^c1 got no response .*\. n1 has not responded to request from c1/);
});

it("starts from the server that an overdue invariant names, and not from the last event of the run", () => {
  const invariant = "invariants: [{ after: sent, eventually: seen, by: all }]";
  const story = storyOf(
    (ctx) => ({
      onStart: () => void (ctx.id === "n1" && ctx.setTimer("tell", 900)),
      onTimer() {
        for (const fact of ["sent", "seen"]) ctx.fact(fact, {});
        ctx.send("n2", { type: "News", n: 7 });
      },
      onRequest: (request) => ctx.reply(request, null),
      onMessage: () => ctx.fact("seen", {}),
    }),
    "requests",
    `${invariant}\nfaults: [{ name: cut, loss: n1, share: 100%, at: 899ms, for: 2ms }]`,
  );
  expect(story).toMatch(/^.* n2 is behind\.\n/);
  expect(story).toMatch(/n1 acts on its tell timer; .*sends News to n2, which is lost \(cut\)/);
  expect(story).toContain("n1 has sent it nothing since News {n: 7}");
});

it("counts an exchange that never ends between replicas that have diverged", () => {
  const story = storyOf(
    (ctx) => {
      const values: unknown[] = [];
      return {
        onStart: () => void (ctx.id === "n1" && ctx.send("n2", { type: "Resend" })),
        onRequest(request) {
          const { f, value } = request.op as { f: string; value: number };
          if (f === "add") values.push(value);
          ctx.reply(request, f === "add" ? null : [...values]);
        },
        onMessage: (from) => ctx.send(from, { type: "Resend" }),
      };
    },
    "g-set",
    "settle: 1s",
  );
  expect(story).toMatch(/ n\d is behind\. After the faults had ended, n\d sent Resend to n\d \d{3} times, .* in a loop /);
});
