/** Proposes MongoDB commands that mark the test users as verified, or give them a role, as users-table.ts does with SQL. */

import type { HttpRequest } from "../../../hosts/common/api-client/http.ts";
import { wordsOf } from "../../../text/data.ts";
import { nounOf } from "../../races/names.ts";
import type { Client, Exchange } from "../client.ts";
import { leavesOf } from "../pool.ts";
import { type LoginStep, users } from "./login.ts";
import { type Proposal, rolesNamedIn, type UserRecords, UsersTable, userFields } from "./users-table.ts";

type Fields = Readonly<Record<string, unknown>>;

const url = "/.seedquake/db/command";
const requestOf = (command: object): HttpRequest => ({ f: `POST ${url}`, url, text: JSON.stringify(command) });

/** Where the app keeps its users. `exchange`: the sign-up of the first user. */
export function findUserRecords(client: Client, signUp: LoginStep, exchange: Exchange): UserRecords {
  return new (client.host.databaseKind === "mongodb" ? UsersCollection : UsersTable)(client, signUp, exchange);
}

class UsersCollection implements UserRecords {
  private readonly client: Client;
  private collection = "";
  private document: Fields = {};
  private others: readonly Fields[] = [];
  /** The filter for each user's document. */
  private filters: readonly Fields[] = [];

  constructor(client: Client, signUp: LoginStep, { changed }: Exchange) {
    this.client = client;
    const sent = signUp.requests.map(({ body, form }) => leavesOf(body ?? form).map(([, value]) => value));
    for (const collection of changed) {
      const { response } = client.send(requestOf({ find: collection, sort: { $natural: -1 }, limit: 50 }));
      const documents: Fields[] = Object(response?.body).cursor?.firstBatch ?? [];
      const holderOf = (value: unknown): Fields | undefined => documents.find((one) => Object.values(one).includes(value));
      const at = sent[0]!.findIndex((value, i) => value !== sent[1]![i] && holderOf(value) !== undefined);
      const document = holderOf(sent[0]![at]);
      if (document === undefined || Object.keys(document).length <= Object.keys(this.document).length) continue;
      const key = Object.keys(document).find((name) => document[name] === sent[0]![at])!;
      [this.collection, this.document, this.others] = [collection, document, documents];
      this.filters = users.map((nth) => ({ [key]: sent[nth]![at] }));
    }
  }

  verifications(): Proposal[] {
    const flags = this.raisedFlags(userFields.verified);
    const states = this.assignments(userFields.state, ["active", "verified"]).map((state) => ({ ...flags[0], ...state }));
    const comment = `Each user is marked as verified in the collection ${this.collection}.`;
    return [...flags, ...states].map((fields) => this.proposal(fields, this.filters, comment));
  }

  promotions(): Proposal[] {
    const comment = `ann is made an administrator in the collection ${this.collection}.`;
    const ann = users.map(() => this.filters[0]!);
    return [...this.raisedFlags(userFields.admin), ...this.assignments(userFields.role, ["admin"])].map((fields) =>
      this.proposal(fields, ann, comment),
    );
  }

  roleAssignments(denials: readonly string[]): ReturnType<UserRecords["roleAssignments"]> {
    return this.assignments(userFields.role, rolesNamedIn(denials).map(nounOf)).map((fields) => {
      const [name, role] = Object.entries(fields)[0]!;
      const step: LoginStep = { purpose: "sql", requests: this.filters.map((filter) => this.update(filter, fields)) };
      return { role: String(role), step, description: `gets the ${name} ${role} in the collection ${this.collection}` };
    });
  }

  private matching(pattern: RegExp): [string, unknown][] {
    return Object.entries(this.document).filter(([name]) => pattern.test(wordsOf(name).join(" ")));
  }

  /** One change that turns on all such flags, or none if they are on. */
  private raisedFlags(pattern: RegExp): Fields[] {
    const off = this.matching(pattern).filter(([, value]) => value === false || value === 0);
    return off.length === 0 ? [] : [Object.fromEntries(off.map(([name, value]) => [name, value === 0 ? 1 : true]))];
  }

  /** Other values for each such field: the words in the style of its current value, and those of other documents. */
  private assignments(pattern: RegExp, words: readonly string[]): Fields[] {
    return this.matching(pattern).flatMap(([name, value]) => {
      const [current = "a"] = [value].flat();
      // A reference to another collection takes no word.
      if (typeof current !== "number" && (typeof current !== "string" || /^[\da-f]{24}$/.test(current))) return [];
      const styled = (word: string): string =>
        /^[a-z]/.test(String(current))
          ? word
          : word.replace(/[a-z]/.test(String(current)) ? /^./ : /.+/, (part) => part.toUpperCase());
      const all = [
        ...(typeof current === "number" ? [1, 2] : words.map(styled)),
        ...this.others.flatMap((one) => one[name] ?? []),
      ];
      return [...new Set(all)]
        .filter((one) => one !== current)
        .slice(0, 4)
        .map((one) => ({ [name]: Array.isArray(value) ? [one] : one }));
    });
  }

  private update(filter: Fields, fields: Fields): HttpRequest {
    return requestOf({ update: this.collection, updates: [{ q: filter, u: { $set: fields } }] });
  }

  private proposal(fields: Fields, filters: readonly Fields[], comment: string): Proposal {
    const before = Object.fromEntries(Object.keys(fields).map((name) => [name, this.document[name]]));
    return {
      step: { purpose: "sql", requests: filters.map((filter) => this.update(filter, fields)), comment },
      undo: () => void this.client.send(this.update(filters[0]!, before)),
    };
  }
}
