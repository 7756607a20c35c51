setAside: false
general:
  app: ./server.app.ts
  clients: 4
  workload: { records: { operations: 60, within: 3s } }
  supports: [persistence]
  faults: [tolerated]
bugs:
  acknowledges-gap: a backup acknowledges entries that it has missed
  fills-gap: a backup appends an entry although it has missed earlier ones
  forgotten-normal-view: a restart loses the view that the log is from
  forgotten-promise: a restarted backup leaves its view while the primary's lease may last
  forgotten-view: a restart loses the view that the server was changing to
  forwards-again: a backup forwards an open write again after a view change
  ignored-promise: a backup leaves its view while the primary's lease lasts
  keeps-tail: a backup keeps its entries behind the end of the new primary's log
  late-sync: a backup acknowledges an entry before it syncs it
  lease-from-receipt: a lease counts from the arrival of an acknowledgement
  log-by-commit: a new primary prefers the log with the higher commit index
  long-lease: a primary reads for twice as long as its lease lasts
  longest-log: a new primary takes the longest log, whatever its view
  own-log-in-tie: a new primary prefers its own log to a longer one of the same view
  primary-late-sync: a primary counts its own entry before it syncs it
  read-at-view-start: a new primary reads before any backup has acknowledged its view
  refuses-at-view-change: a deposed primary reports that its open writes had no effect
  resumes-view-change: a server that restarts during a view change takes it for complete
  reused-request-id: the response to a request from before a restart is taken for that of a new one
  same-length-is-same-log: a backup keeps its log if the new primary's has the same length
  serves-old-view: a backup acknowledges an entry of the view that it has left
  stale-ack: a primary counts an acknowledgement from an earlier view
  stale-view-change: a new primary counts a log that was offered for another view
  start-view-late-sync: a backup acknowledges a new view's log before it syncs it
  transfer-truncates: a backup removes its uncommitted entries before it has the new primary's log
  waiter-survives-view: a write is acknowledged when another entry commits at its index in a later view
