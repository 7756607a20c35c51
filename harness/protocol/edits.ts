/**
 * The operations of the workload `edits`, and the custom edits that a node can offer for it.
 *
 * `seedquake/node` loads this module into the user's process, so it imports nothing.
 */

/** What `onRequest` receives under the workload `edits`. `replica` is the node itself. */
export type EditOperation =
  /** Add this item, which no other operation adds. */
  | { readonly f: "add"; readonly item: string; readonly replica: string }
  /** Remove this item, which a read has just shown. Respond with `false` if the item no longer exists. */
  | { readonly f: "remove"; readonly item: string; readonly replica: string }
  /** Respond with the list of items, or with the state that custom edits change. */
  | { readonly f: "read"; readonly replica: string };

/**
 * The choices of one custom edit. They come from the plan, so they are repeatable, and shrinking moves them toward the first
 * alternative.
 */
export interface Choices {
  /**
   * A whole number from `min` to `max`, both included. The two ends are chosen more often.
   * @throws RangeError unless both are whole numbers, and `min` is at most `max`
   */
  integer(min: number, max: number): number;
  /** @throws RangeError if the list is empty */
  pick<T>(list: readonly T[]): T;
  /** A short word that no other edit of the run gets, such as "amberFox". */
  readonly word: string;
}

/** One kind of edit for the workload `edits`, such as an insertion into a text. */
export interface CustomEdit {
  /** How often this edit is chosen, relative to the other edits. Default: 1. */
  readonly weight?: number;
  /**
   * Makes the edit on the replica's current state, and returns a description such as `insert "amberFox" at 4`. Stories show that
   * text. If there is nothing to edit, it must change nothing and return undefined. The response is sent when the function
   * returns, or when its promise resolves.
   */
  make(choose: Choices): string | undefined | Promise<string | undefined>;
}

/** Custom edits by their names. */
export type CustomEdits = Readonly<Record<string, CustomEdit>>;

/** The operations that never reach `onRequest`. Each choice is a whole number from 0 to `maxChoice`, and the first selects the edit. */
export type CustomOperation =
  { readonly f: "custom-edit"; readonly choices: readonly number[]; readonly word: string } | { readonly f: "list-custom-edits" };

/** The response to a custom edit: the edit's name and its description, which is null if there was nothing to edit. */
export interface CustomResult {
  readonly edit: string;
  readonly made: string | null;
}

export const maxChoice = 999_999;

export function isCustomRequest<Request extends { readonly op: unknown }>(
  request: Request,
): request is Request & { readonly op: CustomOperation } {
  const f = (request.op as { readonly f?: unknown } | null | undefined)?.f;
  return f === "custom-edit" || f === "list-custom-edits";
}

interface Responder<Request> {
  reply(request: Request, result: never): void;
}

/**
 * Handles a custom request instead of `onRequest`. Returns a promise only if the edit returns a promise.
 * @throws TypeError if `edits` has the wrong form
 */
export function handleCustomRequest<Request extends { readonly op: CustomOperation }>(
  edits: CustomEdits | undefined,
  request: Request,
  ctx: Responder<NoInfer<Request>>,
): Promise<void> | undefined {
  const op: CustomOperation = request.op;
  if (op.f === "list-custom-edits") return void ctx.reply(request, Object.keys(edits ?? {}) as never);
  const [name, edit] = selectEdit(edits, op.choices[0] ?? 0);
  const respond = (description: unknown): void => {
    if (description === undefined || typeof description === "string")
      ctx.reply(request, { edit: name, made: description ?? null } satisfies CustomResult as never);
    else
      throw new TypeError(
        `the custom edit "${name}" returned ${typeof description}; return a text that says what it did, or undefined if it did nothing`,
      );
  };
  const result = edit.make(choicesOf(op.choices.slice(1), op.word));
  if (typeof (result as Promise<unknown> | undefined)?.then === "function") return (result as Promise<unknown>).then(respond);
  return void respond(result);
}

function selectEdit(edits: CustomEdits | undefined, choice: number): readonly [string, CustomEdit] {
  const all = Object.entries(edits ?? {});
  for (const [name, edit] of all) {
    if (typeof edit?.make !== "function")
      throw new TypeError(`the custom edit "${name}" has no function \`make\`; write ${name}: { make(choose) { ... } }`);
    const { weight = 1 } = edit;
    if (!(Number.isFinite(weight) && weight >= 0))
      throw new TypeError(`the custom edit "${name}" has the weight ${weight}; expected a number, 0 or more`);
  }
  const weighted = all.filter(([, { weight = 1 }]) => weight > 0);
  if (weighted.length === 0)
    throw new TypeError(
      "the node has no customEdits with a weight above 0; add some to its handlers, or remove `custom` from the mix",
    );
  let left = (choice / (maxChoice + 1)) * weighted.reduce((sum, [, { weight = 1 }]) => sum + weight, 0);
  for (const entry of weighted) {
    left -= entry[1].weight ?? 1;
    if (left < 0) return entry;
  }
  return weighted.at(-1)!;
}

/** A choice is a fraction of its range, so that a smaller number gives an earlier alternative. */
function choicesOf(planned: readonly number[], word: string): Choices {
  let made = 0;
  const next = (): number => {
    const round = Math.floor(made / Math.max(1, planned.length));
    const choice = planned[made++ % planned.length] ?? 0;
    // An edit may make more choices than the plan has. The planned choices are then reused, scrambled so that 0 stays 0.
    return (choice * (1 + ((round * 7_918) % maxChoice))) % (maxChoice + 1);
  };
  const integer = (min: number, max: number): number => {
    if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || min > max)
      throw new RangeError(`choose.integer expected whole numbers with min <= max, found ${min} and ${max}`);
    const choice = next();
    return choice === maxChoice ? max : min + Math.floor((choice / (maxChoice + 1)) * (max - min + 1));
  };
  const pick = <T>(list: readonly T[]): T => {
    if (list.length === 0) throw new RangeError("choose.pick got an empty list; return undefined if there is nothing to edit");
    return list[integer(0, list.length - 1)] as T;
  };
  return { integer, pick, word };
}
