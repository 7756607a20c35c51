/** A list of requests in the making. Adding one adds what it needs first, such as the request that creates the thing in its path. */

import type * as fc from "fast-check";
import type { Call } from "../call.ts";

/** A way to send an operation that has met with success. */
export interface Recipe {
  readonly f: string;
  /** The requests whose answers or values it uses. */
  readonly sources: readonly Recipe[];
  /** Writes of the same user that must come first. */
  readonly after: readonly Recipe[];
  /** It was recorded, and so has the same values every time. */
  readonly isFixed?: true;
  make(making: Making): Request;
  /** The things that a successful request creates or names in its answer. `id` is the request's. */
  shows?(id: string): readonly Thing[];
  /** For a read: the requests that look at what the draft has touched, the latest first. `isEarly`: they do not follow its groups. */
  lookAt(draft: Draft, user: string | undefined, isEarly: boolean): readonly Call[];
}

export interface Request {
  readonly call: Call;
  /** The values that it carries. */
  readonly things: readonly Thing[];
}

/** A value by which a request names something, or a reference to one: the id of an order is { noun: "order", field: "id" }. */
export interface Thing {
  readonly noun: string;
  readonly field: string;
  readonly value: unknown;
}

/** What decides the values of a request that are not taken from another. */
export interface Style {
  /** Chooses its texts. */
  readonly word: number;
  /** The value of every amount, in the place of the usual one. */
  readonly amount?: number;
  /** Draws other amounts and choices than the usual ones. */
  readonly random?: fc.Random;
  /** With `random`: optional fields may be left out. */
  readonly isSparse?: boolean;
}

export interface Making extends Style {
  readonly user: string | undefined;
  /** Chooses among the things that the app has from the start. */
  readonly pick: number;
  /** The nth request of this recipe, which is added if there is none. */
  use(recipe: Recipe, nth: number): Added;
}

export interface Added extends Request {
  readonly id: string;
  readonly recipe: Recipe;
  readonly user: string | undefined;
}

export class Draft {
  readonly all: Added[] = [];
  /** What later requests may build on. */
  current: Added[] = [];
  /** The values of a request that is made, and not added yet. */
  coming: readonly Thing[] = [];
  /** By user: the headers of a log-in that needs no request. */
  readonly grants = new Map<string | undefined, Readonly<Record<string, string>>>();
  pick = 0;
  /** The style of the requests that are added because another needs them. */
  style: Omit<Style, "word"> = {};
  /** Whether a user builds on what another user has made with this recipe. */
  shares: (recipe: Recipe) => boolean = () => false;
  private readonly lasting = new Set<Added>();
  private readonly onAdd: (added: Added) => void;
  private words: number;

  constructor(firstWord: number, onAdd: (added: Added) => void = () => {}) {
    this.words = firstWord;
    this.onAdd = onAdd;
  }

  /** A word that no request has had. */
  word(): number {
    return this.words++;
  }

  /** Later requests make their own things, except for their users and what `stays`. */
  beginAnew(stays: (recipe: Recipe) => boolean = () => false): void {
    this.current = this.current.filter((added) => this.lasting.has(added) || stays(added.recipe));
  }

  /** What has been added so far outlasts `beginAnew`. */
  keepAll(): void {
    for (const added of this.current) this.lasting.add(added);
  }

  /** The request itself is not added. */
  make(recipe: Recipe, user: string | undefined, style: Style): Request {
    for (const first of recipe.after) this.use(first, user, 0);
    return recipe.make({ ...style, user, pick: this.pick, use: (source, nth) => this.use(source, user, nth) });
  }

  add(recipe: Recipe, user: string | undefined, { call, things }: Request): Added {
    const id = `o${this.all.length + 1}`;
    const headers = { ...this.grants.get(user), ...call.headers };
    const added = {
      id,
      recipe,
      user,
      call: { ...call, ...(Object.keys(headers).length > 0 && { headers }), ...(user !== undefined && { user }) },
      things: [...(recipe.shows?.(id) ?? []), ...things],
    };
    this.all.push(added);
    this.onAdd(added);
    if (call.group === undefined) this.current.push(added);
    return added;
  }

  /** Makes a request with a new word, and adds it. */
  send(recipe: Recipe, user: string | undefined, style = this.style): Added {
    return this.add(recipe, user, this.make(recipe, user, { ...style, word: this.word() }));
  }

  private use(recipe: Recipe, user: string | undefined, nth: number): Added {
    for (;;) {
      const made = this.current.filter((one) => one.recipe === recipe);
      const own = made.filter((one) => one.user === user);
      const others = made.filter((one) => one.user !== user && this.lasting.has(one));
      const found = (this.shares(recipe) && others.length === 0 ? made : [...own, ...others])[nth];
      if (found !== undefined) return found;
      this.send(recipe, user);
    }
  }
}
