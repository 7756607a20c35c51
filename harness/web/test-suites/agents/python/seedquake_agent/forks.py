"""Runs attempts in forks, so that the test's transaction, mocks and caches stay as they are.

The template is a fork from before the test's request. Each attempt is a fork of the template, with one thread for each request.
"""

import gc
import sys
import threading
import warnings
from contextlib import suppress
from os import _exit, fork, kill, waitpid
from signal import SIG_DFL, SIG_IGN, SIGINT, SIGKILL, SIGPIPE, SIGTERM, signal
from threading import Thread

from . import descriptors, files, libraries, programs, sent, sites, warm_up
from .channel import channel_pair, receive_any
from .messages import decode_request, encode_response


class Fork:
    """A child process that runs `main(channel)`. It never returns to the caller's code, and runs no exit handler."""

    def __init__(self, main):
        self.channel, far = channel_pair()
        was_collecting = gc.isenabled()
        # In the child, a finalizer could close a connection or delete a temporary folder of the test.
        gc.disable()
        try:
            with warnings.catch_warnings():
                # Python warns about a fork in a process with threads.
                warnings.simplefilter("ignore")
                with programs.own_fork():
                    self._pid = fork()
            if self._pid == 0:
                try:
                    sent.is_fork = True
                    files.forget()
                    descriptors.detach_from_parent(far.socket.fileno())
                    gc.freeze()
                    main(far)
                finally:
                    _exit(0)
        finally:
            far.close()
            if was_collecting:
                gc.enable()

    def stop(self, on_killed=lambda: None):
        """The system takes a while to free a large process, and `on_killed` is called before that."""
        self.channel.close()
        with suppress(OSError), programs.own_fork():
            kill(self._pid, SIGKILL)
        on_killed()
        # A handler of the test's may have collected it already.
        with suppress(OSError):
            waitpid(self._pid, 0)


def start_template(send):
    """`send` takes a Request to the app and returns its Response. Raises OSError if the system has no room for a process."""
    return Fork(lambda parent: _serve_attempts(parent, send))


def _serve_attempts(parent, send):
    for number, handler in ((SIGINT, SIG_DFL), (SIGTERM, SIG_DFL), (SIGPIPE, SIG_IGN)):
        signal(number, handler)
    # Coverage tools and debuggers.
    sys.settrace(None)
    threading.settrace(None)
    is_prepared = False
    attempt = None
    unanswered = set()
    loaded = []
    while True:
        source, message = receive_any(parent, attempt and attempt.channel)
        if source is not parent:
            if message is not None:
                unanswered.discard(message["id"])
                loaded.append(message.pop("loaded"))
                parent.send(message)
        elif message is None:
            return
        elif message["kind"] == "begin":
            if not is_prepared:
                libraries.prepare()
                is_prepared = True
            warm_up.load(loaded)
            attempt = Fork(lambda template: _run_attempt(template, send, message["withSites"]))
            parent.send({"kind": "done"})
        elif message["kind"] == "send":
            unanswered.add(message["id"])
            attempt.channel.send(message)
        else:
            attempt.stop(lambda: parent.send({"kind": "done"}))
            attempt = None
            unanswered.clear()
        while unanswered and attempt.channel.is_closed:
            parent.send(no_result(unanswered.pop()))


def no_result(request_id):
    return {"kind": "result", "id": request_id, "calls": [], "refused": [], "sites": []}


def _run_attempt(template, send, with_sites):
    gc.enable()
    if with_sites:
        sites.record()
    for message in iter(template.receive, None):
        Thread(target=_run_request, args=(template, send, message), daemon=True).start()


def _run_request(template, send, message):
    request = sent.SentRequest()
    request.enter()
    try:
        libraries.begin_request()
        response = send(decode_request(message["request"]))
    except BaseException as error:
        response = (500, {}, f"{type(error).__name__}: {error}".encode(errors="replace"))
    try:
        libraries.end_request(request)
    finally:
        effects = {"calls": request.calls, "refused": request.refused, "sites": request.sites, "loaded": warm_up.newly_loaded()}
        template.send({"kind": "result", "id": message["id"], "response": encode_response(*response), **effects})
