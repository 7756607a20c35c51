/**
 * The state that a group replicates by Raft: its shards, the locks of prepared transactions, and the decisions that it made as a
 * coordinator. As in Spanner (§4.2.1), each step of two-phase commit is an entry in a log, so no step depends on one server.
 */

import { never } from "../../harness/protocol.ts";
import type { StateMachine } from "../raft/index.ts";
import type { Layout } from "./layout.ts";
import type { Decision, Directory, Handover, Installed, Lists, Outcome, Prepare, Step, Vote } from "./messages.ts";

export interface State {
  /** This group serves the shards that the directory gives to it. For the others it says where they went. */
  readonly directory: Directory;
  readonly lists: Lists;
  /** Shards that were given away, until their new group has them. */
  readonly outgoing: readonly Handover[];
  /** These hold the locks on their keys. */
  readonly prepared: readonly Prepare[];
  /** Transactions that this group has committed as a participant. */
  readonly committed: readonly string[];
  readonly decisions: Readonly<Record<string, Outcome>>;
}

/** The coordinator's entry. `answer` is what the client gets after a commit, and `asker` the group that inquired. */
export interface Decide {
  readonly type: "Decide";
  readonly txn: string;
  readonly outcome: Outcome;
  readonly answer?: readonly Step[];
  readonly asker?: number;
}

export interface Move {
  readonly type: "Move";
  readonly shard: number;
  readonly group: number;
}

export type Command = Prepare | Decide | Decision | Move | Handover | Installed;

/** The next state, and a result that is null if the command changed nothing. */
export type Applied<Result> = readonly [State, Result | null];

export class Group implements StateMachine<State, Command> {
  readonly init: State;
  protected readonly id: number;
  protected readonly layout: Layout;

  constructor(id: number, layout: Layout) {
    this.id = id;
    this.layout = layout;
    this.init = { directory: layout.directory, lists: {}, outgoing: [], prepared: [], committed: [], decisions: {} };
  }

  readonly isRead = (): boolean => false;

  readonly apply = (state: State, command: Command): Applied<unknown> => {
    switch (command.type) {
      case "Prepare":
        return this.prepare(state, command);
      case "Decide":
        return this.decide(state, command);
      case "Decision":
        return this.resolve(state, command);
      case "Move":
        return this.move(state, command);
      case "Handover":
        return this.install(state, command);
      case "Installed": {
        const outgoing = state.outgoing.filter(({ shard, to }) => shard !== command.shard || to.version !== command.version);
        return [{ ...state, outgoing }, null];
      }
      default:
        return never(command);
    }
  };

  // ---- Two-phase commit -----------------------------------------------------------------------------------------

  /** A transaction never waits for a lock, so there is no deadlock. It is refused, and its coordinator tries again. */
  private prepare(state: State, prepare: Prepare): Applied<Vote> {
    const { txn, steps } = prepare;
    if (this.hasSeen(state, txn)) return [state, null];
    const vote = { type: "Vote", txn, group: this.id } as const;
    const locks = state.prepared.flatMap((other) => other.steps);
    const isFree = (step: Step): boolean => !locks.some((lock) => this.conflicts(lock, step));
    if (!steps.every((step) => this.serves(state, this.layout.shardOf(step[1])) && isFree(step)))
      return [state, { ...vote, directory: state.directory }];
    const lists = Object.fromEntries(steps.map(([, key]) => [key, state.lists[key] ?? []]));
    return [
      { ...state, prepared: [...state.prepared, prepare] },
      { ...vote, lists },
    ];
  }

  protected hasSeen({ prepared, committed }: State, txn: string): boolean {
    return prepared.some((other) => other.txn === txn) || committed.includes(txn);
  }

  protected conflicts([held, heldKey]: Step, [wanted, key]: Step): boolean {
    return heldKey === key && (held === "append" || wanted === "append");
  }

  protected serves({ directory }: State, shard: number): boolean {
    return directory[shard]!.group === this.id;
  }

  /** The first decision in the log stands, be it the coordinator's commit or the abort that an inquiry brings. */
  private decide(state: State, decide: Decide): Applied<Decide> {
    const outcome = state.decisions[decide.txn] ?? decide.outcome;
    return [
      { ...state, decisions: { ...state.decisions, [decide.txn]: outcome } },
      { ...decide, outcome },
    ];
  }

  private resolve(state: State, decision: Decision): Applied<Decision> {
    const { txn, outcome } = decision;
    const prepare = state.prepared.find((other) => other.txn === txn);
    if (prepare === undefined) return [state, null];
    const prepared = state.prepared.filter((other) => other !== prepare);
    if (outcome === "abort") return [{ ...state, prepared }, decision];
    return [
      { ...state, prepared, lists: execute(prepare.steps, state.lists).lists, committed: [...state.committed, txn] },
      decision,
    ];
  }

  // ---- Moving a shard -------------------------------------------------------------------------------------------

  /** From this entry on nobody serves the shard, until the other group has installed it. */
  private move(state: State, { shard, group }: Move): Applied<Handover> {
    if (state.directory[shard]!.group !== this.id || this.isLocked(state, shard)) return [state, null];
    const to = { group, version: state.directory[shard]!.version + 1 };
    const handover: Handover = { type: "Handover", shard, from: this.id, to, lists: this.part(state.lists, shard, true) };
    const lists = this.part(state.lists, shard, false);
    return [{ ...state, lists, directory: state.directory.with(shard, to), outgoing: this.keep(state, handover) }, handover];
  }

  protected isLocked({ prepared }: State, shard: number): boolean {
    return prepared.some(({ steps }) => steps.some(([, key]) => this.layout.shardOf(key) === shard));
  }

  protected keep({ outgoing }: State, handover: Handover): readonly Handover[] {
    return [...outgoing, handover];
  }

  private install(state: State, handover: Handover): Applied<Handover> {
    if (!this.isNews(state, handover)) return [state, null];
    const { shard, to, lists } = handover;
    return [{ ...state, lists: { ...state.lists, ...lists }, directory: state.directory.with(shard, to) }, handover];
  }

  protected isNews({ directory }: State, { shard, to }: Handover): boolean {
    return to.version > directory[shard]!.version;
  }

  private part(lists: Lists, shard: number, isInside: boolean): Lists {
    return Object.fromEntries(Object.entries(lists).filter(([key]) => (this.layout.shardOf(key) === shard) === isInside));
  }
}

/** The lists after these steps, and the steps with what their reads found. */
export function execute(steps: readonly Step[], before: Lists): { readonly lists: Lists; readonly answer: readonly Step[] } {
  const lists = { ...before };
  const answer = steps.map((step): Step => {
    const list = lists[step[1]] ?? [];
    if (step[0] === "r") return ["r", step[1], list];
    lists[step[1]] = [...list, step[2]];
    return step;
  });
  return { lists, answer };
}
