"""The settings, and connections that carry one JSON message per line.

Like the other modules, it binds what it needs from the standard library at start-up, because tests mock it.
"""

import os
from _socket import AF_UNIX, SOCK_STREAM, socket, socketpair
from json import dumps, loads
from os import getpid
from os.path import realpath, relpath
from select import POLLIN, poll
from threading import RLock

settings = loads(os.environ["SEEDQUAKE_RACE"])
project = realpath(settings["project"])


def project_path(path):
    return relpath(realpath(path), project)


class Channel:
    def __init__(self, connection):
        connection.settimeout(None)
        self.socket = connection
        self.is_closed = False
        self._received = b""
        self._sending = RLock()

    def send(self, message):
        """Does nothing if the other end has gone."""
        with self._sending:
            try:
                self.socket.sendall(dumps(message).encode() + b"\n")
            except OSError:
                pass

    def receive(self):
        """Returns None if the other end has gone."""
        while not self.has_message():
            try:
                data = self.socket.recv(1 << 18)
            except OSError:
                data = b""
            if not data:
                self.is_closed = True
                return None
            self._received += data
        line, _, self._received = self._received.partition(b"\n")
        return loads(line)

    def has_message(self):
        return b"\n" in self._received

    def close(self):
        self.is_closed = True
        self.socket.close()


def channel_pair():
    return tuple(Channel(end) for end in socketpair())


def receive_any(first, second):
    """Returns the channel that has a message or has just closed, and the message. `second` may be None or closed."""
    channels = [first] if second is None or second.is_closed else [first, second]
    ready = next((channel for channel in channels if channel.has_message()), None)
    if ready is None:
        by_descriptor = {channel.socket.fileno(): channel for channel in channels}
        poller = poll()
        for descriptor in by_descriptor:
            poller.register(descriptor, POLLIN)
        ready = by_descriptor[poller.poll()[0][0]]
    return ready, ready.receive()


_by_process = {}
_connecting = RLock()


def supervisor():
    """This process's connection to the supervisor. It is closed if the supervisor cannot be reached."""
    with _connecting:
        pid = getpid()
        if pid not in _by_process:
            channel = _by_process[pid] = Channel(socket(AF_UNIX, SOCK_STREAM))
            try:
                channel.socket.connect(settings["socket"])
                channel.send({"kind": "hello", "pid": pid, "forks": True})
            except OSError:
                channel.close()
        return _by_process[pid]
