"""Loaded into every Python process of a set-up command that runs without isolation.

It kills the command before it uses a database server that is not seedquake's. Drivers that use Python's sockets are recognized by the
first bytes that they send. Drivers that connect in C have logged in when they are checked, but the app has not sent a statement yet.
"""

import json
import os
import re
import signal
import socket
from functools import wraps
from importlib.util import module_from_spec, spec_from_file_location
from weakref import WeakSet

_settings = json.loads(os.environ["SEEDQUAKE_RACE_SETUP"])
# The connections whose first bytes have been seen.
_checked = WeakSet()


def install():
    for name in ("send", "sendall", "sendmsg"):
        _guard_writes(socket.socket, name)
    _load_imports().when_imported(
        {"ssl": _hook_ssl, "psycopg": _hook_psycopg, "psycopg2": _hook_psycopg2, "MySQLdb.connections": _hook_mysqlclient}
    )


def _load_imports():
    """Importing it as a part of its package would start the agent of the tests."""
    spec = spec_from_file_location("seedquake_imports", os.path.join(os.path.dirname(__file__), "seedquake_agent", "imports.py"))
    module = module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def database_kind_of(first):
    """The rules of wire-protocols.ts."""
    if re.match(rb"\*\d+\r\n", first):
        return "redis"
    if first[:2] == b"\0\0" and 8 <= int.from_bytes(first[:4], "big") <= len(first) and int.from_bytes(first[4:6], "big") in (3, 1234):
        return "postgres"
    if len(first) >= 16 and first[8:12] == bytes(4) and int.from_bytes(first[12:16], "little") in (2004, 2013):
        return "mongodb"
    if len(first) >= 36 and first[2:4] == b"\0\1" and first[13:32] == bytes(19):
        return "mysql"
    return None


def _check(kind, peer):
    if isinstance(peer, tuple):
        if peer[0] in ("127.0.0.1", "::ffff:127.0.0.1", "::1") and peer[1] in _settings["ports"]:
            return
        peer = f"[{peer[0]}]:{peer[1]}" if ":" in peer[0] else f"{peer[0]}:{peer[1]}"
    try:
        with open(_settings["file"], "a") as file:
            file.write(json.dumps({"kind": kind, "address": os.fsdecode(peer)}) + "\n")
    finally:
        # An error could be caught, and a shell would go on to its next command.
        os.kill(0, signal.SIGKILL)


def _peer_of_socket(connection):
    try:
        return connection.getpeername() if connection.type == socket.SOCK_STREAM else None
    except OSError:
        return None


def _guard_writes(cls, name):
    write = getattr(cls, name)

    def guarded(self, data, *args, **kwargs):
        if self not in _checked:
            if name == "sendmsg":
                data = list(data)
            first = b"".join(data) if name == "sendmsg" else bytes(memoryview(data))
            peer = _peer_of_socket(self)
            # The two ends of a socket pair have no address.
            if first and peer:
                _checked.add(self)
                kind = database_kind_of(first)
                if kind is not None:
                    _check(kind, peer)
        return write(self, data, *args, **kwargs)

    setattr(cls, name, guarded)


def _hook_ssl(ssl):
    for name in ("send", "write"):
        _guard_writes(ssl.SSLSocket, name)
    # Under asyncio, the address is unknown here. A server of ours may speak TLS, but only after a plain request, which has been checked.
    write = ssl.SSLObject.write

    def guarded(self, data):
        if self not in _checked and not self.server_side:
            _checked.add(self)
            kind = database_kind_of(bytes(data))
            if kind in ("redis", "mongodb"):
                _check(kind, self.server_hostname or "an unknown address")
        return write(self, data)

    ssl.SSLObject.write = guarded


def _check_descriptor(kind, descriptor):
    with socket.socket(fileno=os.dup(descriptor)) as copy:
        peer = _peer_of_socket(copy)
    # An asynchronous connection may not be established yet.
    if peer is not None:
        _check(kind, peer)


def _check_after_init(cls, kind, descriptor_of):
    initialize = cls.__init__

    @wraps(initialize)
    def __init__(self, *args, **kwargs):
        initialize(self, *args, **kwargs)
        _check_descriptor(kind, descriptor_of(self))

    cls.__init__ = __init__


def _hook_psycopg(psycopg):
    _check_after_init(psycopg.BaseConnection, "postgres", lambda connection: connection.pgconn.socket)


def _hook_mysqlclient(connections):
    _check_after_init(connections.Connection, "mysql", lambda connection: connection.fileno())


def _hook_psycopg2(psycopg2):
    connect = psycopg2._connect

    def _connect(*args, **kwargs):
        connection = connect(*args, **kwargs)
        _check_descriptor("postgres", connection.fileno())
        return connection

    psycopg2._connect = _connect
