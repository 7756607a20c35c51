"""Keeps the time that a test waits for seedquake from counting against its timeout."""

from _socket import AF_UNIX, SOCK_STREAM, socket
from contextlib import contextmanager
from signal import ITIMER_REAL, setitimer

from . import sent
from .channel import Channel, settings

_started = set()


@contextmanager
def alarm_paused():
    """pytest-timeout and its like set an alarm."""
    remaining, interval = setitimer(ITIMER_REAL, 0)
    try:
        yield
    finally:
        if remaining > 0:
            setitimer(ITIMER_REAL, remaining, interval)


def await_database(database):
    """Called before a driver connects and starts its own timeout. `database` is a kind such as "postgres", a port or the path of a socket."""
    if database in _started or sent.is_fork:
        return
    channel = Channel(socket(AF_UNIX, SOCK_STREAM))
    try:
        with alarm_paused():
            channel.socket.connect(settings["socket"])
            channel.send({"kind": "await-database", "database": database})
            channel.receive()
    except OSError:
        # The supervisor has gone.
        pass
    finally:
        channel.close()
    _started.add(database)
