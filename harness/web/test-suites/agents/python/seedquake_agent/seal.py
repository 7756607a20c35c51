"""What the processes of a run without isolation share through its folder. SealSettings in protocol.ts describes the run and the files."""

from atexit import register
from contextlib import suppress
from errno import ECONNREFUSED
from json import dumps, loads
from os import O_APPEND, O_CREAT, O_TRUNC, O_WRONLY, close, environ, fsdecode, getpid, kill, lstat, read, stat, write
from os import open as open_descriptor
from stat import S_ISDIR
from time import monotonic

from . import sent
from .channel import settings

options = settings.get("seal") or {}
# None with isolation.
folder = options.get("folder")
is_whole_run = options.get("isWholeRun", False)
_last_blocked = {}


def write_shared(name, text="", flag=O_TRUNC):
    descriptor = open_descriptor(f"{folder}/{name}", O_WRONLY | O_CREAT | flag, 0o600)
    try:
        if write(descriptor, text.encode()) < len(text):
            raise OSError(f"seedquake could not write {folder}/{name}")
    finally:
        close(descriptor)


def read_shared(name):
    """None if there is no such file."""
    try:
        descriptor = open_descriptor(f"{folder}/{name}", 0)
    except FileNotFoundError:
        return None
    try:
        return b"".join(iter(lambda: read(descriptor, 1 << 20), b"")).decode()
    finally:
        close(descriptor)


def add_to_journal(entry):
    write_shared("journal", dumps(entry) + "\n", O_APPEND)


def block(what):
    """Raises ConnectionRefusedError, and tells the supervisor that the tests lack one of their effects, at most once per second."""
    if not sent.is_fork and not 0 <= monotonic() - _last_blocked.get(what, float("-inf")) < 1:
        _last_blocked[what] = monotonic()
        add_to_journal({"kind": "blocked", "what": what})
    raise ConnectionRefusedError(ECONNREFUSED, f"seedquake blocks {what} in a run in which it repeats requests")


def saved_paths():
    """What all processes of the run have saved so far."""
    entries = [loads(line) for line in (read_shared("journal") or "").split("\n") if line.endswith("}")]
    return [entry for entry in entries if "path" in entry]


def record_checkpoints():
    """The outermost process with an agent records the state of all saved paths when it starts and when it exits."""
    pid = getpid()

    def record(kind):
        # A fork of the tests has the same exit handlers.
        if getpid() == pid:
            with suppress(OSError, ValueError):
                add_to_journal({"kind": kind, "pid": pid, "stamps": {one["path"]: _stamp_of(one["path"]) for one in saved_paths()}})

    if is_whole_run and not settings.get("isNested"):
        environ["SEEDQUAKE_RACE"] = dumps({**settings, "isNested": True})
        record("entered")
        # The handler that is registered first runs last.
        register(record, "exited")


def _stamp_of(path):
    """The same text as that of stamps.ts."""
    try:
        found = lstat(path)
    except OSError:
        return "absent"
    return "folder" if S_ISDIR(found.st_mode) else f"{found.st_ino} {found.st_size} {found.st_mtime_ns}"


def _server_file(address):
    """`address` is a port, or the path of a Unix socket."""
    return f"server-{address}" if isinstance(address, int) else f"socket-{stat(address).st_ino}"


def announce_server(listener):
    """Lets the processes of the tests connect to a socket that has begun to listen."""
    address = listener.getsockname()
    try:
        write_shared(_server_file(address[1] if isinstance(address, tuple) else fsdecode(address)), str(getpid()))
    except (OSError, ValueError):
        # An abstract socket has no file, and stays closed.
        pass


def announce_process():
    """Lets the processes of the tests send signals to this one."""
    if is_whole_run:
        with suppress(OSError):
            write_shared(f"process-{getpid()}")


def is_server_of_tests(address):
    try:
        kill(int(read_shared(_server_file(address)) or ""), 0)
    except (OSError, ValueError):
        return False
    return True
