/** Proposes accounts with other roles than the test users have. Each signs up as bob does, under its own name. */

import type { HttpRequest } from "../../../hosts/common/api-client/http.ts";
import { wordsOf } from "../../../text/data.ts";
import { listedValues, wordOf } from "../../races/requests/values.ts";
import { type Field, slotOf } from "../fields.ts";
import { build, fieldsOf } from "../operation.ts";
import { Pool } from "../pool.ts";
import { type LoginStep, users, withSteps } from "./login.ts";
import type { UserRecords } from "./users-table.ts";

export interface ProposedAccount {
  /** What the account is named after. */
  readonly role: string;
  readonly steps: readonly LoginStep[];
  /** How it gets its rights, as the predicate of a sentence. */
  readonly description: string;
}

const bob = 1;
const maxProposals = 16;
/** Far above the words of other requests, so that a phone number stays unique. */
const firstWord = 9_000;

/** The roles come from the values that the sign-up allows, from the users' table, and from the messages of `denials`. */
export function proposeRoles(steps: readonly LoginStep[], table: UserRecords, denials: readonly string[]): ProposedAccount[] {
  const signUp = steps[0]!;
  const operation = signUp.operation!;
  const chosen = fieldsOf(operation).flatMap((field) =>
    knownValuesOf(field).map((value): ProposedAccount => {
      const requests = users.map((nth) => build(operation, new Pool(), nth, new Map([[field, value]])).request);
      return {
        role: typeof value === "string" ? value : field.name,
        steps: steps.with(0, { ...signUp, requests }),
        description: `signs up with ${field.name} ${JSON.stringify(value)}`,
      };
    }),
  );
  const assigned = table.roleAssignments(denials).map(({ step, ...rest }) => ({ ...rest, steps: withSteps(steps, [step]) }));
  return [...chosen, ...assigned].slice(0, maxProposals);
}

/** Gives each proposal a name, an address and other values of its own in the place of bob's. Its first step must be a sign-up. */
export function withOwnIdentities(proposals: readonly ProposedAccount[]): ProposedAccount[] {
  return proposals.map((proposal, i) => {
    const operation = proposal.steps[0]!.operation!;
    const name = `${wordsOf(proposal.role).join("").slice(0, 12)}${wordOf(i + users.length)}`;
    const unique = build(operation, new Pool(), firstWord + i).values;
    const replacements = [...build(operation, new Pool(), bob).values].flatMap(([field, value]): [string, string][] =>
      typeof value === "string" && value.length > 3 && !value.includes(wordOf(bob)) ? [[value, String(unique.get(field))]] : [],
    );
    return { ...proposal, steps: renamed(proposal.steps, [...replacements, [wordOf(bob), name]]) };
  });
}

function knownValuesOf(field: Field): readonly unknown[] {
  const listed = field.choices.flatMap((choice) => (choice.kind === "constant" && choice.allowed) || []);
  const values = [...new Set([...listed, ...(listedValues(slotOf(field, field.declared ?? {})) ?? [])])];
  return values.length > 1 ? values.slice(0, 6) : [];
}

/** Bob's steps with other texts. SQL that is the same for ann and bob concerns only ann, and is left out. */
function renamed(steps: readonly LoginStep[], replacements: readonly (readonly [string, string])[]): LoginStep[] {
  const replace = (_key: string, value: unknown): unknown =>
    typeof value === "string" ? replacements.reduce((text, [from, to]) => text.split(from).join(to), value) : value;
  return steps
    .filter(({ purpose, requests }) => purpose !== "sql" || requests[0]!.text !== requests[bob]!.text)
    .map(({ comment: _, ...step }) => {
      const request = JSON.parse(JSON.stringify(step.requests[bob], replace)) as HttpRequest;
      return { ...step, requests: users.map(() => request) };
    });
}
