/**
 * How the first release worded each violation, by check and code. Its baselines and GitLab reports know failures by these sentences, so this
 * table is frozen: a violation that is reworded keeps its line here, and a new code gets none.
 */

const releasedSentences: Readonly<Record<string, string>> = {
  "timestamps only grow: older-copy": "{node} held the copy {before}{ofBefore} and now holds {now}, which is older.",
  "acknowledged is held: broke-acknowledgement":
    "{node} acknowledged the copy {promised}{ofKey}, but holds {now}, which is older.",
  "one value per timestamp: two-values":
    "Under the timestamp {timestamp}{ofKey} {node} holds {value}, but {otherNode} has held {otherValue}.",
  "agreement: two-decisions": "{node} has decided {value} for {key}, and {otherNode} {otherValue}.",
  "validity: decided-no-input": "{node} has decided {value} for {key}, and nobody had that for its input.",
  "one word a step: changed-its-word": "{node} had the {step} {before} in {place}, and has {value} now.",
  "majority behind a proposal: without-majority":
    "{node} proposes {value} in {place}, which {reported} of {servers} servers have reported.",
  "one proposal a round: two-proposals": "In {place} {node} proposes {value}, and {otherNode} {otherValue}.",
  "decision binds: report-against-decision":
    "{decidedBy} has decided {decided} in {place}, but {node} reports {value} in round {round}.",
  "session is kept: counts-on-ended-session": "{node} counts on its session {session} for {forMs} ms, but that has been ended.",
  "session is kept: ended-live-session":
    "{node} has ended the session {session}, whose client counts on it for {leftMs} ms more.",
  "grace is given: gave-up-without-jeopardy": "{node} gave its session {session} up, which lived, and was not even in jeopardy.",
  "grace is given: gave-up-within-grace":
    "{node} gave its session {session} up, which lived, after {afterMs} ms of a grace period of {graceMs}.",
  "mutual-exclusion: taken-from-live-session":
    "{node} gave the lock of {file} to {session}, when {holder} held it and counted on {leftMs} ms more.",
  "mutual-exclusion: two-holders-in-generation":
    "{node} gave the lock of {file} to {session} in generation {generation}, in which {holder} has it.",
  "lock-delay: delay-not-kept":
    "{node} gave the lock of {file} to {session} {afterMs} ms after the lease of {holder}, which held it; its lock-delay is {delayMs} ms.",
  "no-lost-write: newer-generation-lost":
    "{node} accepted the write of {value} under the lock of {file} in generation {generation}, after that of {newerValue} in generation {newerGeneration}: the newer write is lost.",
  "cache coherence: stale-cache":
    "{node} served generation {generation} of {file} from its cache, when generation {written} had been written.",
  "events are true: read-before-event":
    "{node} read generation {generation} of {file}, after it had been told of generation {reported}.",
  "one master an epoch: two-masters": "{node} became master in epoch {epoch}, in which {other} had become it.",
  "equal sets: different-sets":
    "At the end of the last round for {key} {node} knows {values}, and {otherNode} knew {otherValues}.",
  "load is given back: count-differs": "{node} counts {requests} at {worker}, but waits for {waiting}.",
  "load is given back: counts-at-dead-worker": "{node} holds {worker} for dead, and still counts {requests} there.",
  "load is given back: waits-too-long": "{node} still waits for {request} at {worker}, {afterMs} ms after its time.",
  "no request to the dead: sent-to-dead-worker": "{node} sent {request} to {worker}, which it holds for dead.",
  "the dead are noticed: sent-to-lost-worker":
    "{node} sent {request} to {worker}, which has been down for {checks} health checks.",
  "no request to the draining: sent-to-draining-worker": "{node} sent {request} to {worker}, which is draining.",
  "answered once: answered-twice": "{node} answered {request} a second time.",
  "one grant a token: token-granted-twice":
    "{node} granted the lock to {owner} with the token {token}, with which {otherNode} had granted it to {otherOwner}.",
  "one grant a token: owner-granted-again":
    "{node} granted the lock to {owner} with the token {token}; it had been granted it with {otherToken}.",
  "lease is kept: granted-within-lease":
    "{node} granted the lock to {owner}, when {holder} held it and had {leftMs} ms of its lease left.",
  "refuses only the stale: refused-newest":
    "{node} refused the write of {owner}, though it had accepted {accepted} and none of a later holder.",
  "mutual-exclusion: granted-within-lease":
    "The lock was granted to {client} ({owner}), when {holder} ({holderOwner}) had {leftMs} ms of its lease left and had not released it.",
  "tokens-grow: granted-token-not-newer":
    "{owner} was granted the lock with the token {token}, after {newestOwner} with {newestToken}.",
  "holder-is-granted: never-granted": "{node} took the lock as {owner}, but nobody was ever granted it.",
  "holder-is-granted: granted-to-another": "{node} took the lock as {owner}, when it had been granted to {holder}.",
  "holder-is-granted: taken-after-lease":
    "{node} took the lock as {owner}, {afterMs} ms after it had been granted for {leaseMs} ms.",
  "majority-grants: without-majority": "{node} took the lock ({owner}), which {granted} of {servers} servers had granted it.",
  "tokens-grow: token-taken-twice": "{owner} took the lock with the token {token}, as {other} had.",
  "tokens-grow: token-older-than-earlier-holder":
    "{owner} took the lock with the token {token}, when {other} had had {otherToken} before it asked.",
  "one-primary-an-epoch: two-primaries": "{node} is the primary of epoch {epoch}, as {other} is or has been.",
  "tokens-differ: token-taken-twice": "{owner} took the lock with the token {token}, as {other} had.",
  "tickets-are-new: ticket-not-newer": "{owner} was handed out ticket {ticket}, after {newestOwner} ticket {newestTicket}.",
  "tickets-are-new: next-ticket-not-newer":
    "After a restart the next ticket is {next}, but {newestOwner} was handed out ticket {newestTicket}.",
  "order-of-tickets: called-out-of-order": "Ticket {ticket} of {owner} was called after ticket {lastTicket} of {lastOwner}.",
  "nobody-is-forgotten: passed-over":
    "Ticket {ticket} of {owner} was called, when {waiting} still waited with ticket {waitingTicket}.",
  "one-coordinator-an-epoch: two-coordinators": "{node} was elected coordinator in epoch {epoch}, as {other} had been.",
  "promises-last: promise-taken-back": "{node} has promised itself to epoch {epoch}, after {before}.",
  "no-starvation: served-before-longer-waiting": "{owner} was served in epoch {epoch}, when {waiting} had waited for longer.",
  "mutual-exclusion: two-holders":
    "{node} took the lock ({owner}), when {other} ({otherOwner}) held it and had {leftMs} ms of its lease left.",
  "mutual-exclusion: held-after-being-overtaken":
    "{node} ({owner}) has held the lock in what it takes for its time, and {other} has taken it meanwhile.",
  "no-lost-write: newer-write-lost":
    "{node} accepted the write of {value} under {owner}, {grant}, after that of {newerValue} under {newerOwner}, {newerGrant}: the newer write is lost.",
  "tokens-grow: token-not-newer": "{owner} took the lock with the token {token}, after {newestOwner} with {newestToken}.",
  "promises bind: slot-accepted-below-promise":
    "{node} accepted a command for slot {slot} under ballot {ballot}, and had promised {promised}.",
  "nothing forgotten: acceptance-forgotten":
    "{node} had accepted a command for slot {slot} under ballot {ballot}, and its disk knows nothing of that after a restart.",
  "one command per ballot and slot: two-commands":
    "for slot {slot} and under ballot {ballot} {command} was proposed, and then {otherCommand} by {node}.",
  "chosen is final: chosen-command-replaced":
    "for slot {slot} a majority has accepted {chosen} under ballot {chosenBallot}, and ballot {ballot} proposed {command}.",
  "one value per slot: two-decisions": "for slot {slot} {otherNode} has {otherCommand} as decided, and {node} has {command}.",
  "one value per slot: decided-without-majority":
    "{node} took {command} for decided in slot {slot} under ballot {ballot}, and no majority has accepted it.",
  "in the order of slots: slot-skipped": "{node} executed slot {slot} after slot {before}.",
  "in the order of slots: went-back": "{node} went back from slot {before} to a state of slot {slot}.",
  "same state: different-states": "behind slot {slot} the state of {otherNode} was {otherState}, and that of {node} is {state}.",
  "validity: chosen-not-proposed": "proposal {ballot} for {value} was chosen on {decree}, and no client had proposed {value}.",
  "agreement: two-values-chosen":
    "on {decree} proposal {otherBallot} for {otherValue} was chosen, and then proposal {ballot} for {value}.",
  "learned is chosen: learned-not-chosen":
    "{node} learned {value} on {decree}, from proposal {ballot}, and no majority has accepted {value}.",
  "promises bind: accepted-below-promise": "{node} accepted proposal {ballot} on {decree}, and had promised {promised}.",
  "numbers are unique: number-used-twice":
    "on {decree} proposal {ballot} was for {otherValue} when {otherNode} issued it, and for {value} when {node} did.",
  "chosen binds: chosen-value-replaced":
    "on {decree} proposal {chosenBallot} for {chosenValue} was chosen, and the higher-numbered {ballot} was issued for {value}.",
  "election safety: elected-again":
    "{node} was elected leader of term {term} a second time; the first time it crashed and forgot.",
  "election safety: two-leaders": "{node} was elected leader of term {term}, which had elected {other} already.",
  "leader append-only: overwrote-entry":
    "{node}, leader of term {term}, wrote over entry {index} of its log, which had {length}.",
  "leader append-only: cut-log": "{node}, leader of term {term}, cut its log back to {length} entries.",
  "leader append-only: dropped-log": "{node}, leader of term {term}, gave up its log for a snapshot.",
  "log matching: different-entries": "{entry} is {otherRequest} in {otherNode}'s log and {request} in {node}'s.",
  "log matching: different-predecessors":
    "{entry} stands behind {otherPrevious} in {otherNode}'s log and behind {previous} in {node}'s.",
  "leader completeness: missing-at-later-leader":
    "{by} committed entry {index}, {entry}, in term {term}; {leader}, elected in term {leaderTerm}, {has}.",
  "state machine safety: snapshot-differs":
    "at index {index} {otherNode} applied {otherEntry}, and {node} {did} a snapshot that ends there with {entry}.",
  "state machine safety: two-entries-applied": "at index {index} {otherNode} applied {otherEntry} and {node} applied {entry}.",
  "monotonic terms: term-went-back": "{node} is in term {term}, and has been in term {before} before.",
  "atomicity: two-outcomes": "{node} has {outcome} transaction {txn}, which {otherNode} has {otherOutcome}.",
  "stable decision: decision-changed": "{node} had {before} transaction {txn} and has {outcome} it now.",
  "stable decision: commit-forgotten": "{node} had committed transaction {txn}, and its log knows nothing of it after a restart.",
  "unanimity: commit-without-vote": "{node} decided to commit transaction {txn}, but {missing} had not voted yes on it.",
  "votes bind: vote-forgotten": "{node} was ready to commit transaction {txn}, and its log knows nothing of it after a restart.",
  "decided: never-decided":
    "{node} was ready to commit transaction {txn} before the heal, and has not learned what became of it.",
  "bounded blocking: in-doubt-too-long":
    "{node} was in doubt about transaction {txn} for {forMs} ms, and the limit is {limitMs} ms.",
  "promises bind: ballot-forgotten": "{node} had promised ballot {promised}, and its disk knows {kept} after a restart.",
  "promises bind: promise-forgotten": "{node} had promised {promised} on {decree}, and {kept} in its ledger after a restart.",
  "fewest open requests: worker-not-freest":
    "{node} sent {request} to {worker}, which had {had} open, while {freer} had {freerHad}.",
  "the better of two: not-two-drawn": "{node} sent {request} to {worker}, having looked at {drawn} of {workers} workers.",
  "the better of two: worker-not-freer":
    "{node} sent {request} to {worker}, which had {had} open, while {freer}, drawn with it, had {freerHad}.",
  "in turn: out-of-turn": "{node} sent {request} to {worker}, but it was the turn of {next}.",
  "shares by weight: share-not-weight":
    "{node} sent {request} to {worker}, and so {other} got {got} of {count} requests, where its weight is {weight}.",
  "a key moves only with cause: moved-without-cause":
    "{node} sent {request} to {worker}, but {key} was with {before}, which is in service, as {worker} was before.",
  "bounded load: above-bound": "{node} sent {request} to {worker}, which had {had} open, where {capacity} are its bound.",
  "bounded load: overflow-without-need":
    "{node} sent {request} to {worker}, as an overflow, while nobody had the {bound} that are the bound.",
  "contract: async": "{node} used ctx.{method} {why}; ctx may only be used inside the handler it was given to, before it returns",
  "contract: too-many-effects": "{node} recorded more than {most} effects in one handler ({handler}); it seems to loop",
  "contract: wrong-call ctx.setTimer":
    '{node} called ctx.setTimer("{timer}", {afterMs}); expected a number of ms, 0 or more, in {handler}',
  "contract: not-plain-data":
    "{node} passed {value} to {call}, at {place}; expected plain data (null, booleans, finite numbers, strings, bigints, arrays, plain objects), in {handler}",
  "contract: wrong-call to a client":
    "{node} sent a message to the client {client} with {method}; clients hear ctx.reply, ctx.fail and ctx.redirect, in {handler}",
  "contract: wrong-call ctx.disk.log.truncate":
    '{node} called ctx.disk.log("{log}").truncate({length}); expected how many entries to keep, 0 or more, in {handler}',
  "contract: wrong-call ctx.random.integer":
    "{node} called ctx.random.integer({min}, {max}); expected two integers, the smaller one first, in {handler}",
  "contract: wrong-call ctx.random.pick": "{node} called ctx.random.pick with an empty list, in {handler}",
  "contract: unknown-goal": '{node} called ctx.sometimes("{goal}"), which is not among the protocol\'s goals ({known})',
  "contract: unknown-node": '{node} named "{name}" in {call}, but there is no such node; there are {known}',
  "contract: handler-missing onRequest":
    "{node} got a request, but its node has no onRequest; a {role} that clients talk to must have one",
  "contract: handler-missing onTimer": '{node} set the timer "{subject}", but its node has no onTimer',
  "contract: handler-missing onOrder":
    '{node} got the order "{subject}", but its node has no onOrder; give it one, or aim the order at another role',
  "contract: ambient": "{node}, in {handler}: {source} was used inside a handler, where no run could be repeated; use {instead}",
  "contract: frozen-data":
    "{node} changed data that it had sent, received, written or stated before, in {handler} ({error}); such data is frozen: send a copy",
  "contract: handler-threw": "{node} threw in {handler}: {error}",
  "contract: handler-returned":
    "{node} returned {found} from {handler}; a handler runs to completion, synchronously, and returns nothing",
  "contract: monitor-threw": "{monitor} threw at {event}: {error}",
  "contract: endless":
    "{node} did not return from a handler: event {event} of seed {seed} never came to an end; look for a loop without an exit",
};

/** The fields of a violation that its sentence is made from. */
interface Violation {
  readonly family: string;
  readonly check: string;
  readonly code?: string | undefined;
  readonly data?: Readonly<Record<string, unknown>> | undefined;
}

/** The violation in the words of the first release; undefined when that release did not have its code. */
export function releasedSentence({ family, check, code, data = {} }: Violation): string | undefined {
  const part = data["part"];
  // An invariant of one part of a protocol names the part first, in its own name and in its sentences.
  const prefix = typeof part === "string" && check.startsWith(`${part}: `) ? `${part}: ` : "";
  const key = `${family === "contract" ? family : check.slice(prefix.length)}: ${code}`;
  // One code stands for every wrong call of ctx, and each call had a sentence of its own.
  const template = releasedSentences[key] ?? releasedSentences[`${key} ${data["call"]}`];
  return template === undefined ? undefined : prefix + template.replace(/\{(\w+)\}/g, (_, name: string) => String(data[name]));
}
