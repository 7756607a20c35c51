"""A replicated list. A request is a line with a value to append, or with null to read. Reads go through the log too."""

import json
import socketserver
import sys

from pysyncobj import SyncObj, SyncObjConf, replicated


class Records(SyncObj):
    # A snapshot would leave out an attribute that is set before SyncObj.__init__, which starts the Raft thread.
    values = ()

    def __init__(self):
        timeouts = dict(appendEntriesPeriod=0.05, raftMinTimeout=0.2, raftMaxTimeout=0.4, connectionRetryTime=0.2)
        super().__init__(sys.argv[1], sys.argv[2:], SyncObjConf(journalFile="/data/journal", **timeouts))

    @replicated
    def apply(self, value):
        if value is None:
            return list(self.values)
        self.values += (value,)
        return None


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        try:
            response = {"value": records.apply(json.loads(self.rfile.readline()), sync=True, timeout=0.5)}
        except Exception as error:
            response = {"error": repr(error)}
        self.wfile.write(json.dumps(response).encode())


def print_state(printed=[None]):
    state = f"{'leader' if records._isLeader() else 'follower'} in term {records.raftCurrentTerm}"
    if state != printed[0]:
        print(state)
        printed[0] = state


records = Records()
records.addOnTickCallback(print_state)
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer(("0.0.0.0", 7000), Handler).serve_forever()
