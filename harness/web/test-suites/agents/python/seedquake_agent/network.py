"""Finds the other stores that a test's request may use, and refuses everything but seedquake's databases during attempts.
In a sealed run, the tests themselves can reach only those databases and their own servers.

An audit hook sees all that goes through Python's sockets, whatever the tests have mocked. Libraries that connect in C have hooks of their own.
"""

import os
import sys
from errno import ECONNREFUSED
from functools import wraps
from os.path import basename, realpath

from _socket import SOCK_STREAM

from . import descriptors, files, programs, seal, sent
from .channel import settings, supervisor
from .timeouts import await_database

_own_paths = {realpath(path) for path in [*settings["socketPaths"], settings["socket"]]}
# One set for each request of a test that is in progress.
_watchers = {}
_reported = set()


def install():
    def audit(event, args):
        if event in _handlers:
            _handlers[event](*args)

    sys.addaudithook(audit)


def hook_socket(module):
    """No audit event follows a `bind`, after which the port is known."""
    listen = module.socket.listen

    @wraps(listen)
    def announcing(self, *args):
        listen(self, *args)
        seal.announce_server(self)

    if seal.is_whole_run:
        module.socket.listen = announcing


def hook_multiprocessing(util):
    """It starts processes without an audit event."""
    spawn = util.spawnv_passfds

    def spawnv_passfds(path, args, passfds):
        _on_program(path, args)
        return spawn(path, args, passfds)

    if seal.folder:
        util.spawnv_passfds = spawnv_passfds


def hook_uvloop(uvloop):
    """It connects in C."""

    def guard(name, address_of):
        method = getattr(uvloop.Loop, name)

        async def guarded(self, factory, *args, **kwargs):
            address = address_of(*args, **kwargs)
            if address is not None and _is_checking() and not _is_ours(address):
                _reach(_name_of(address), not _is_server_of_tests(address))
            return await method(self, factory, *args, **kwargs)

        setattr(uvloop.Loop, name, guarded)

    if seal.folder:
        guard("create_connection", lambda host=None, port=None, **_: host and (host, int(port)))
        guard("create_unix_connection", lambda path=None, **_: path and os.fsdecode(path))


def watch(key):
    _watchers[key] = _open_stores()


def other_stores(key):
    """Ends `watch`, and returns the stores that were open at its start or are open now, and those opened in between."""
    return sorted(_watchers.pop(key) | _open_stores())


def _open_stores():
    try:
        stores = {_name_of(peer) for peer in descriptors.peers() if not _is_ours(peer)}
        return stores | {_name_of_sqlite(path) for path in descriptors.sqlite_files() if not _is_of_a_tool(path)}
    except Exception:
        return {"a connection that could not be inspected"}


def _is_loopback(host):
    return host in ("localhost", "::1") or (host.replace("::ffff:", "").startswith("127.") and host[-1].isdigit())


def _is_ours(address):
    if isinstance(address, tuple):
        return address[1] in settings["ports"] and _resolves_to_loopback(str(address[0]))
    return "\0" not in address and realpath(address) in _own_paths


def _resolves_to_loopback(host):
    from _socket import getaddrinfo

    try:
        return _is_loopback(host) or all(_is_loopback(found[4][0]) for found in getaddrinfo(host, settings["ports"][0]))
    except OSError:
        return False


def _name_of(address):
    if not isinstance(address, tuple):
        return address.replace("\0", "@")
    return f"[{address[0]}]:{address[1]}" if ":" in str(address[0]) else f"{address[0]}:{address[1]}"


def _name_of_sqlite(path):
    return f"the SQLite database {basename(path)}".strip()


def _is_of_a_tool(path):
    return basename(path).startswith((".coverage", ".testmondata"))


def _is_server_of_tests(address):
    if isinstance(address, tuple):
        return seal.is_server_of_tests(address[1]) and (address[0] in ("", "0.0.0.0", "::") or _resolves_to_loopback(str(address[0])))
    return seal.is_server_of_tests(address)


def _reach(name, is_outside=True):
    """Notes a store for the test's requests. Raises ConnectionRefusedError in an attempt, and in a sealed run if it `is_outside`."""
    if sent.is_fork:
        request = sent.current()
        request.calls.append(name)
        request.refused.append(name)
        raise ConnectionRefusedError(ECONNREFUSED, f"seedquake blocks {name} during an attempt")
    for stores in list(_watchers.values()):
        stores.add(name)
    if seal.is_whole_run and is_outside:
        seal.block(name)


def _report_use(what):
    if what not in _reported and not sent.is_fork:
        _reported.add(what)
        supervisor().send({"kind": "uses", "what": what})


def _on_connect(connection, address):
    if connection.type != SOCK_STREAM:
        return _on_datagram(connection)
    if not isinstance(address, tuple):
        address = os.fsdecode(address if isinstance(address, str) else bytes(address))
        if basename(address) in ("docker.sock", "podman.sock"):
            _report_use("containers")
    if address != settings["socket"] and _is_ours(address):
        await_database(address[1] if isinstance(address, tuple) else address)
    if _is_checking() and not _is_ours(address):
        _reach(_name_of(address), not _is_server_of_tests(address))


def _is_checking():
    return sent.is_fork or _watchers or seal.is_whole_run


def _on_datagram(connection, address=True):
    """Metrics and logs are no side effect to compare, so they are refused without a record."""
    if sent.is_fork and address is not None:
        raise ConnectionRefusedError(ECONNREFUSED, "seedquake blocks datagrams during an attempt")
    if seal.is_whole_run and connection.type != SOCK_STREAM and address is not None:
        seal.block("UDP")


def _on_syslog(*_):
    if seal.is_whole_run or (sent.is_fork and seal.folder):
        seal.block("syslog")


def _on_lookup(host, port, *_):
    if sent.is_fork and host and port and str(port) not in map(str, settings["ports"]):
        _reach(_name_of((os.fsdecode(host), port)))


def _on_sqlite(database):
    path = os.fsdecode(database) if isinstance(database, (str, bytes, os.PathLike)) else ""
    if _is_of_a_tool(path):
        return
    _report_use("sqlite")
    # A fork has its own copy of a database in memory.
    if path and ":memory:" not in path and "mode=memory" not in path:
        _reach(_name_of_sqlite(path), is_outside=False)
        files.save_database(path)


def _on_program(program, arguments=None, env=None):
    """The connections of another program cannot be blocked. Without `arguments`, it is a command for the shell."""
    if sent.is_fork:
        _reach(f"the program {basename(os.fsdecode(program).split(' ')[0])}")
    programs.admit(program, arguments, env)


def _on_signal(pid, number):
    """Signal 0 only checks that the process exists."""
    if sent.is_fork and number != 0 and pid != os.getpid() and not programs.is_own_fork:
        _reach("another process (a signal)")


_handlers = {
    "os.kill": _on_signal,
    "os.killpg": lambda _group, number: _on_signal(None, number),
    "socket.connect": _on_connect,
    "socket.sendto": _on_datagram,
    "socket.sendmsg": _on_datagram,
    "socket.getaddrinfo": _on_lookup,
    "sqlite3.connect": _on_sqlite,
    "syslog.syslog": _on_syslog,
    "subprocess.Popen": lambda program, arguments, _cwd, env: _on_program(program, arguments, env),
    "os.system": _on_program,
    "os.posix_spawn": _on_program,
    "os.exec": _on_program,
    "os.fork": programs.note_fork,
}


def _check_connection(descriptor_of):
    """A driver has connected in C. In an attempt, the app never gets a connection to another server, so no statement reaches it."""
    if not _is_checking():
        return
    try:
        peer = descriptors.peer_of(descriptor_of())
    except Exception:
        peer = None
    if peer is None or not _is_ours(peer):
        _reach("a database at an unknown address" if peer is None else _name_of(peer), peer is None or not _is_server_of_tests(peer))


def _check_after_init(cls, kind, descriptor_of):
    initialize = cls.__init__

    @wraps(initialize)
    def __init__(self, *args, **kwargs):
        await_database(kind)
        initialize(self, *args, **kwargs)
        _check_connection(lambda: descriptor_of(self))

    cls.__init__ = __init__


def hook_psycopg(psycopg):
    _check_after_init(psycopg.BaseConnection, "postgres", lambda connection: connection.pgconn.socket)
    connect, connect_async = psycopg.Connection.connect.__func__, psycopg.AsyncConnection.connect.__func__

    @wraps(connect)
    def started(*args, **kwargs):
        await_database("postgres")
        # Each request of an attempt opens a connection, and a TLS handshake on loopback would cost more than its statements.
        is_optional = kwargs.get("sslmode", os.environ.get("PGSSLMODE", "prefer")) == "prefer"
        if sent.is_fork and is_optional and "ssl" not in f"{args[1:]}{kwargs.get('conninfo')}":
            kwargs["sslmode"] = "disable"
        return connect(*args, **kwargs)

    @wraps(connect_async)
    async def started_async(*args, **kwargs):
        await_database("postgres")
        return await connect_async(*args, **kwargs)

    psycopg.Connection.connect, psycopg.AsyncConnection.connect = classmethod(started), classmethod(started_async)
    psycopg.connect = psycopg.Connection.connect


def hook_mysqlclient(connections):
    _check_after_init(connections.Connection, "mysql", lambda connection: connection.fileno())


def hook_psycopg2(psycopg2):
    connect = psycopg2._connect

    def _connect(*args, **kwargs):
        await_database("postgres")
        connection = connect(*args, **kwargs)
        _check_connection(connection.fileno)
        return connection

    psycopg2._connect = _connect


def hook_pycurl(pycurl):
    from urllib.parse import urlsplit

    def reach(handle):
        try:
            _reach(getattr(handle, "_seedquake_host", "an unknown host"))
        except ConnectionRefusedError as error:
            raise pycurl.error(pycurl.E_COULDNT_CONNECT, error.strerror) from None

    def guarded(name):
        def perform(self):
            reach(self)
            return getattr(super(Curl, self), name)()

        return perform

    class Curl(pycurl.Curl):
        perform, perform_rb, perform_rs = map(guarded, ("perform", "perform_rb", "perform_rs"))

        def setopt(self, option, value):
            super().setopt(option, value)
            if option == pycurl.URL and value:
                try:
                    self._seedquake_host = urlsplit(os.fsdecode(value)).netloc.rpartition("@")[2] or "an unknown host"
                except ValueError:
                    pass

    class CurlMulti(pycurl.CurlMulti):
        def add_handle(self, handle):
            reach(handle)
            return super().add_handle(handle)

    pycurl.Curl, pycurl.CurlMulti = Curl, CurlMulti
