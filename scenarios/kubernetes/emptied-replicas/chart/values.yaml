# Whether Redis logs every write. Without the log, its volume has only the last snapshot.
appendonly: "no"
