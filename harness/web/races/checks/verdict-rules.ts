/**
 * The named rules that decide verdicts, beyond "the outcome equals that of a serial ordering". The code that applies a rule carries its
 * name, and verdict-rules.test.ts executes both examples of each.
 */

export interface VerdictRule {
  /** What the rule accepts or rejects, and why. */
  readonly reason: string;
  /** An example that does not fail a run, although it may be listed under `not tested`. */
  readonly passes: string;
  /** A similar example that fails. */
  readonly fails: string;
}

export const verdictRules = {
  "generated-value": {
    reason: "A value that changes when the same ordering is repeated says nothing about the ordering",
    passes: "a token differs",
    fails: "the token is null",
  },
  "recurring-word": {
    reason:
      "A text of letters is generated only if it is new in each of four repetitions, since an outcome would recur. One that recurs by chance is listed",
    passes: "a token of letters differs",
    fails: '"paid" stands in place of "declined", which no repetition changes',
  },
  "generated-word": {
    reason: "In a text, only the words that a repetition changes are left out",
    passes: '"code kq1 sent" and "code zx9 sent"',
    fails: '"code kq1 sent" and "code zx9 revoked"',
  },
  "generated-key": {
    reason: "The keys of an object are values too, so they may differ only if they are generated",
    passes: "a permission is stored under a random id",
    fails: '`{"1": 10, "2": 0}` and `{"1": 0, "2": 10}`',
  },
  "generated-name": {
    reason: "Redis keys and URLs whose names differ only in a generated segment are counted together",
    passes: "one session, under another random key",
    fails: "two sessions in place of one",
  },
  "real-clock": {
    reason: "A real clock cannot be set ahead, so there a timestamp is compared as a time without a repetition",
    passes: "a timestamp differs by a second",
    fails: "it differs by a month",
  },
  "time-of-start": {
    reason: "A queue library stamps rows while it starts, which no repetition shows. It applies with `also: [background]`",
    passes: "such a stamp differs by a second",
    fails: "it differs by a minute",
  },
  "replica-name": {
    reason: "Any replica may take a job",
    passes: "a row names another worker",
    fails: "it names a server of another role",
  },
  "rounding-error": {
    reason: "A sum of fractions depends on the order of its terms",
    passes: "0.6 and 0.6000000000000001",
    fails: "0.6 and 0.61",
  },
  "written-by-reads": {
    reason: "What a read writes is a cache or a statistic, and is judged through the responses",
    passes: "a count of views differs",
    fails: "the stock in the same row differs",
  },
  "renumbered-id": {
    reason:
      "Overlapping writes may take ids from the app's own counter in another order. Their responses give a one-to-one mapping, which must fit all values of a field",
    passes: "two orders have exchanged their ids",
    fails: "a single number, such as a count or the latest id, differs",
  },
  "possible-id": {
    reason:
      "A single number that the mapping explains is listed if an id was skipped, if a later write sent that id, or if it stands beside a list of those ids and is not their count",
    passes: "the latest id is 2, after a refused request used up 1",
    fails: "it is 3, which no request got",
  },
  "exchanged-values": {
    reason: "Items of a list that have exchanged distinct values are only listed, since those may be ids that no response shows",
    passes: "two items have the numbers 2 and 1",
    fails: "both have the number 1",
  },
  "skipped-key": {
    reason: "When replicas start together, an insert that a conflict skips still uses up an id",
    passes: "a seeded row and the references to it have the id 2 in place of 1",
    fails: "a reference leads to another row",
  },
  "duplicate-id": {
    reason: "A value that follows a sequence may differ, but must stay unique",
    passes: "two invoices have other numbers",
    fails: "both have the same number",
  },
  "temporary-refusal": {
    reason: "An app may refuse a request because of an overlap, with 408, 409, 412, 423, 425, 429 or 503",
    passes: "one of two writes gets 409 and changes nothing",
    fails: "it gets 400",
  },
  "writing-get": {
    reason: "The status of a read is not judged, but a GET whose path ends in a verb such as `redeem` or `delete` is a write",
    passes: "two requests `GET /offer` succeed in place of one",
    fails: "two requests `GET /offer/redeem` do",
  },
  "outcome-flag": {
    reason: "A boolean in the response to a write is its outcome if the write commits in only one of the executions",
    passes: "a flag differs, and both executions commit",
    fails: "a flag differs, and only one commits",
  },
  "deleted-twice": {
    reason: "Deleting what another request has just deleted does no harm",
    passes: "two `DELETE` requests get 204 in place of 204 and 404",
    fails: "they get 204 in place of 204 and 403",
  },
  "left-by-refusal": {
    reason:
      "No serial ordering shows what a temporary refusal leaves behind, so a row that it adds fails only if the request also writes that table when it succeeds",
    passes: "the refused request logs its conflict",
    fails: "it changes a balance",
  },
  "compensated-call": {
    reason: "A failed request may undo its outgoing call with one that no serial ordering makes. That is only listed",
    passes: "a second charge and a refund",
    fails: "a second charge alone",
  },
  "call-after-fault": {
    reason: "An outgoing call cannot be atomic with a commit, so after a fault a missing or repeated call is only listed",
    passes: "a mail is missing after a kill",
    fails: "the same with `side-effects: exactly-once`",
  },
  "outbox-attempts": {
    reason: "After a fault, a poller takes its row again",
    passes: "an outbox row counts one more attempt",
    fails: "an amount in it has doubled",
  },
  "log-table": {
    reason:
      "An extra row is not wrong data if at least three operations append to its table, and no write depends on it or changes it",
    passes: "an extra row in an audit log",
    fails: "an extra row in a table that they upsert into",
  },
  "history-row": {
    reason:
      "With fewer such operations, the row must describe a change: it quotes an old and a new value, or comes from a repeatable edit that stores its input elsewhere",
    passes: "two equal edits of an order each append a row",
    fails: "two requests do, of which the second should have been refused",
  },
  "appended-amount": {
    reason:
      "An appended row is data if it holds a number that the request sends, copies or adds to another, and that is not an id",
    passes: "an extra row in a log names the order",
    fails: "it has the order's total, as a payment does",
  },
  "second-session": {
    reason:
      "An extra row whose token a client gets as a cookie is a session. A request that should have been refused must not have redeemed anything for it",
    passes: "two requests with a password log in, and one of them uses up an invitation",
    fails: "both use it up",
  },
  "visit-row": {
    reason:
      "A row to which nothing refers only notes a visit if a request that finds it sets nothing but a time in it, and writes elsewhere too",
    passes: "a client's last visit is stored twice",
    fails: "its plan is",
  },
  "lost-write": {
    reason: "Every acknowledged write must succeed in an ordering that gives the same data",
    passes: "two users both archive a post",
    fails: "two users are both told that a seat is theirs",
  },
  "received-value": {
    reason:
      "A request that should have been refused must not receive a newly generated value, in the body or a cookie, that is stored outside its row or given for a credential",
    passes: "both responses have a request id, as a refusal does",
    fails: "both have a new session token",
  },
  "drifting-number": {
    reason:
      "A received number is a duration or a count if it moves by less than 1,000 in each of four repetitions. Several numbers in one value must move like the parts of a date",
    passes: "both responses say how many milliseconds they took",
    fails: "both have a voucher such as 482-113-907",
  },
  "plain-removal": {
    reason: "A `DELETE` only takes away, so it redeems nothing, and a count that it lowers is correct if that happens once",
    passes: "two `DELETE` requests lower a count of items to 0",
    fails: "two `POST` requests do",
  },
  "replaced-secret": {
    reason: "A request that should have been refused must not replace a stored secret",
    passes: "a form with a CSRF token closes an account twice",
    fails: "a signed link resets a password twice",
  },
  "redeemed-value": {
    reason: "A request that uses up a stored value, sent as it is or stored as a SHA hash, must not gain from it twice",
    passes: "an invitation is declined twice",
    fails: "it is accepted twice",
  },
  "spent-amount": {
    reason: "A request that should have been refused must not lower a number, or change one by an amount that it sends",
    passes: "two requests set a flag to 1",
    fails: "two requests take the last unit of stock",
  },
} as const satisfies Readonly<Record<string, VerdictRule>>;

export type RuleName = keyof typeof verdictRules;
