/** Builds a request sequence. Adding a request adds what it needs first: its user's log-in, and the request that creates the resource in its path. */

import type { Call } from "../call.ts";
import { wordOf } from "./values.ts";

/** A template for the requests of one operation. */
export interface RequestTemplate {
  readonly f: string;
  /** The requests whose responses or values it uses. */
  readonly sources: readonly RequestTemplate[];
  /** The writes that must come first. One that is listed twice in a row is sent twice. */
  after: readonly RequestTemplate[];
  /** Its sources and those writes belong to another user, as with a purchase or an approval. */
  buildsOnOthers?: boolean;
  /** The accounts that may send it. Undefined if all may. */
  senders?: readonly string[] | undefined;
  /** It was recorded, and so has the same values every time. `context`: the writes that came before it then. */
  readonly recorded?: { readonly context: readonly RequestTemplate[] };
  /** The template from which it differs only in a value. What it creates serves wherever that one's would. */
  readonly base?: RequestTemplate;
  make(buildContext: BuildContext): Request;
  /** The resources that a successful request creates or names in its response. `id` is the request's. */
  shows?(id: string): readonly Resource[];
  /** For a read: the requests that look at what the sequence has touched, the latest first. `isEarly`: they do not follow its groups. */
  lookAt(builder: SequenceBuilder, user: string | undefined, isEarly: boolean): readonly Call[];
}

export interface Request {
  readonly call: Call;
  /** The values that it carries. */
  readonly resources: readonly Resource[];
}

/** A value by which a request names something, or a reference to one: the id of an order is { noun: "order", field: "id" }. */
export interface Resource {
  readonly noun: string;
  readonly field: string;
  readonly value: unknown;
  /** The index of the slot that carried it, where a link may select it. */
  readonly slot?: number;
}

/** Options for generating the values that a request does not take from another. */
export interface Style {
  /** Chooses its texts. */
  readonly word: number;
  /** Every amount is as near to this as its schema allows. */
  readonly amount?: number | undefined;
  /** Only the first of its optional fields is sent, or only the others. */
  readonly fields?: "first" | "others" | undefined;
  /** Texts and amounts differ from their examples, and from what earlier responses showed, unless they are keys. */
  readonly hasOwnValues?: boolean | undefined;
  /** Two fields with one source, such as "from" and "to", exchange their values. */
  readonly isReversed?: boolean | undefined;
  /** A list has the second item of its example instead of the first. */
  readonly usesSecondExample?: boolean | undefined;
}

export interface BuildContext extends Style {
  readonly user: string | undefined;
  /** Chooses among the resources that the app has from the start. */
  readonly pick: number;
  /** The nth request of this template, which is added if there is none. */
  use(template: RequestTemplate, nth: number): Added;
}

export interface Added extends Request {
  readonly id: string;
  readonly template: RequestTemplate;
  readonly user: string | undefined;
}

export interface LogIn {
  /** Adds the requests by which the nth account signs up and logs in. */
  (builder: SequenceBuilder, nth: number): void;
  /** Set if accounts may have different rights: `users`, followed by the app file's `accounts`. */
  readonly accounts?: readonly string[];
}

export const users = [0, 1, 2].map(wordOf);

/** The preferred user if that account may send the request, and otherwise the first account that may. */
export function senderOf({ senders }: RequestTemplate, preferred: string | undefined): string | undefined {
  return preferred === undefined || senders === undefined || senders.includes(preferred) ? preferred : senders[0];
}

/** The senders of two overlapping requests: one account for both or, with `areDistinct`, two accounts, as far as their rights allow. */
export function sendersOfPair(
  first: RequestTemplate,
  second: RequestTemplate,
  preferred: string | undefined,
  areDistinct: boolean,
): [string | undefined, string | undefined] {
  const user = senderOf(first, senderOf(second, preferred));
  const other = areDistinct ? (second.senders ?? users).find((one) => one !== user) : undefined;
  return [user, other ?? senderOf(second, user)];
}

/** Whether `template` is `other`, or needs it first. */
export function dependsOn(template: RequestTemplate, other: RequestTemplate): boolean {
  return (
    (template.base ?? template) === (other.base ?? other) ||
    [...template.sources, ...template.after].some((one) => dependsOn(one, other))
  );
}

export class SequenceBuilder {
  readonly all: Added[] = [];
  /** The requests whose resources later requests may use. */
  current: Added[] = [];
  /** The values of a request that has been built but not yet added. */
  coming: readonly Resource[] = [];
  /** By user: the headers of a log-in that needs no request. */
  readonly grants = new Map<string | undefined, Readonly<Record<string, string>>>();
  /** By operation: the one whose jobs must still be pending for it to succeed. */
  pending: ReadonlyMap<string, string> = new Map();
  pick = 0;
  /** The options of the requests that are added because another needs them. */
  style: Omit<Style, "word"> = {};
  /** Whether a user builds on what another user has made with this template. */
  shares: (template: RequestTemplate) => boolean = () => false;
  /**
   * When a request needs one resource of this template, this many are made at once, before later writes can make that impossible. Of three,
   * the middle one is used first.
   */
  several: { readonly template: RequestTemplate; readonly count: 2 | 3 } | undefined;
  private readonly logIns = new Set<Added>();
  private readonly known = new Set<string>();
  private readonly addLogIn: LogIn | undefined;
  /** The index of the next unused word. The first words are the users' names. */
  private words = users.length;

  constructor(logIn?: LogIn) {
    this.addLogIn = logIn;
  }

  /** Returns the index of an unused word, from which a request's texts are generated. */
  word(): number {
    return this.words++;
  }

  /** Makes later requests create new resources instead of reusing those for which `isUsedUp` holds. Log-ins are kept. */
  forget(isUsedUp: (template: RequestTemplate) => boolean = () => true): void {
    this.current = this.current.filter((added) => this.logIns.has(added) || !isUsedUp(added.template));
  }

  isLogIn(added: Added): boolean {
    return this.logIns.has(added);
  }

  /** Adds the user's log-in, unless the sequence has it. */
  logIn(user: string | undefined): void {
    const accounts = this.addLogIn?.accounts ?? users;
    if (user === undefined || !accounts.includes(user) || this.known.has(user)) return;
    this.known.add(user);
    const { all, shares } = this;
    const from = all.length;
    this.shares = () => false;
    this.addLogIn?.(this, accounts.indexOf(user));
    this.shares = shares;
    for (const added of all.slice(from)) this.logIns.add(added);
  }

  /** Adds the writes that must come before the template. Returns the user who owns the resources that it works on. */
  prepare(template: RequestTemplate, preferred: string | undefined): string | undefined {
    const user = senderOf(template, preferred);
    this.logIn(user);
    const owner = template.buildsOnOthers === true && user !== undefined ? (user === users[2] ? users[0] : users[2]) : user;
    for (const [i, first] of template.after.entries()) this.use(first, owner, i - template.after.indexOf(first), true);
    return owner;
  }

  /** Builds a request and adds its set-up, but not the request itself. */
  make(template: RequestTemplate, user: string | undefined, style: Style): Request {
    const owner = this.prepare(template, user);
    return template.make({
      ...style,
      user: senderOf(template, user),
      pick: this.pick,
      use: (source, nth) => this.use(source, owner, nth, false),
    });
  }

  add(template: RequestTemplate, preferred: string | undefined, { call, resources }: Request): Added {
    const user = senderOf(template, preferred);
    this.logIn(user);
    const id = `o${this.all.length + 1}`;
    const headers = { ...this.grants.get(user), ...call.headers };
    const added = {
      id,
      template,
      user,
      call: {
        ...call,
        ...(Object.keys(headers).length > 0 && { headers }),
        ...(user !== undefined && { user }),
        ...(this.pending.has(call.f) && { pending: this.pending.get(call.f)! }),
      },
      resources: [...(template.shows?.(id) ?? []), ...resources],
    };
    this.all.push(added);
    if (call.group === undefined) this.current.push(added);
    return added;
  }

  /** Makes a request with a new word, and adds it. */
  send(template: RequestTemplate, user: string | undefined, style = this.style): Added {
    return this.add(template, user, this.make(template, user, { ...style, word: this.word() }));
  }

  private use(template: RequestTemplate, preferred: string | undefined, nth: number, isExact: boolean): Added {
    const user = senderOf(template, preferred);
    this.logIn(user);
    for (;;) {
      const made = this.current.filter((one) => one.template === template || (!isExact && one.template.base === template));
      const own = made.filter((one) => one.user === user);
      const others = made.filter((one) => one.user !== user && this.logIns.has(one));
      const found = (this.shares(template) && others.length === 0 ? made : [...own, ...others])[nth];
      if (found !== undefined) return found;
      // Where a request names other users, they are those of the sequence.
      const next = own.some((one) => this.logIns.has(one)) ? users.find((one) => !this.known.has(one)) : undefined;
      if (next !== undefined) this.logIn(next);
      else if (template === this.several?.template && own.length === 0) this.sendSeveral(template, user, this.several.count);
      else this.send(template, user);
    }
  }

  private sendSeveral(template: RequestTemplate, user: string | undefined, count: number): void {
    const [first, second] = Array.from({ length: count }, () => this.send(template, user)) as [Added, Added];
    if (count > 2) this.current = this.current.map((one) => (one === first ? second : one === second ? first : one));
  }
}
