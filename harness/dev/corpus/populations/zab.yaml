# Whoever tunes the search does not read this file, or the server.
setAside: true
general:
  app: ./server.app.ts
  clients: 4
  workload: { records: { operations: 60, within: 4s } }
  supports: [persistence, membership]
  faults: [tolerated]
bugs:
  acks-survive-leadership: a server that leads again counts acknowledgements from its earlier epoch
  applies-at-step-down: a leader applies its open proposals when it steps down
  commits-before-history: a joining follower applies its own log up to the leader's commit index
  current-epoch-at-promise: a follower claims the history of an epoch as soon as it has promised it
  diff-beyond-retention: a follower that is one entry behind the retained log gets no snapshot
  diff-by-length: a leader takes the length of a follower's log for the point where theirs diverge
  endless-discovery: a leader waits for a majority of promises without a timeout
  epoch-before-history: a follower syncs the new epoch before the history
  gap-after-reconnect: a follower goes on after a broken connection has lost messages
  half-is-quorum: half of an even number of members is a quorum
  history-before-epoch: a follower syncs the history before its epoch, and cannot start after a crash between them
  history-by-epoch: histories are compared by their epochs, and not their lengths
  history-late-sync: a follower acknowledges the history before it syncs it
  history-omits-proposals: a follower that joins late does not get the open proposals
  longest-history: histories are compared by their lengths, and not their epochs
  observer-acks: the acknowledgement of a server that is not a member counts for a commit
  pongs-survive-leadership: a server that leads again confirms reads with responses from its earlier epoch
  promise-unsaved: a restart loses the promised epoch
  quorum-of-connected: a majority of the connected members commits an entry
  reads-while-joining: a follower reads before it has the leader's history
  requests-survive-session: the result of a forwarded request is taken for that of one from an earlier session
  snapshot-mislabelled: a snapshot has the current records, and the index of the last compaction
  snapshot-omits-members: a follower keeps its old members when it installs a snapshot
  snapshot-unsaved: a follower installs a snapshot only in memory
  truncation-unsaved: a follower truncates its log only in memory
  unchecked-history: a leader trusts the election, and counts the promise of a follower with a newer history
  unconfirmed-sync: a leader lets a follower read without confirming that it still leads
