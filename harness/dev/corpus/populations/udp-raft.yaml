setAside: false
general:
  app: ./server.app.ts
  clients: 4
  workload: { records: { operations: 60, within: 3s } }
  supports: [persistence]
  faults: [tolerated]
bugs:
  append-truncates: a follower removes the entries behind an append that it already had
  commit-beyond-append: a follower commits entries behind those that an append has matched
  compacted-term: a server whose whole log is compacted votes for any candidate
  eager-truncation: a follower removes its uncommitted entries when it meets a new leader
  early-read: a new leader reads before it has committed an entry of its term
  forgotten-term: a restart loses the term and the vote
  forgotten-vote: a restart loses the vote
  heartbeat-commit: a follower takes the leader's commit index from a heartbeat, without matching logs
  keeps-conflict: a follower keeps an entry that conflicts with the leader's
  late-sync: a follower acknowledges entries before it syncs them
  leader-late-sync: a leader counts its own entry before it syncs it
  local-read: a leader reads without confirming that it still leads
  longest-log: a vote compares the lengths of logs, and not their terms
  old-term-commit: a leader commits an entry of an earlier term by counting its copies
  refuses-at-step-down: a deposed leader reports that its open writes had no effect
  replaced-entry: a write is acknowledged when another entry commits at its index
  replays-uncommitted: a restart applies the whole log
  snapshot-ahead: a snapshot is labelled with the last index, and not the applied one
  snapshot-keeps-tail: a follower keeps conflicting entries behind a snapshot
  stale-append: a follower accepts entries from an earlier term
  stale-confirmation: the response to an earlier heartbeat confirms a read
  stale-response: a leader counts an acknowledgement from an earlier term
  stale-snapshot: a follower installs a snapshot that is older than its log
  stale-vote: a candidate counts a vote from an earlier term
  tail-returns: truncated entries return after a restart
  unchecked-previous-term: a follower does not compare the term of the previous entry
  vote-by-commit: a voter compares the candidate's log only with its committed entries
  vote-by-term: a vote compares the last terms of logs, and not their lengths
  vote-cleared: a candidate that yields to a leader may vote again in that term
