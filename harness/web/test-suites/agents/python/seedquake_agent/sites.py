"""Records from which line of the project a request sends each statement."""

import sys
import threading
import time
from functools import lru_cache, partial
from os.path import dirname

from . import sent
from .channel import project_path

# The methods through which drivers send something.
_senders = frozenset(["execute", "executemany", "commit", "rollback", "send", "sendall", "sendmsg"])
_max_sites = 2000
_max_frames = 4
# Libraries that freeze time replace time.monotonic, also where a module has imported it by name.
_now = partial(time.clock_gettime, time.CLOCK_MONOTONIC) if sys.platform == "linux" else partial(time.monotonic)


def record():
    """Applies to the threads that start from now on."""
    threading.setprofile(_profile)


@lru_cache(maxsize=None)
def _project_file(path):
    if path.startswith(("<", dirname(__file__), dirname(threading.__file__))) or "-packages/" in path:
        return None
    relative = project_path(path)
    return None if relative.startswith("../") else relative


def _frames(frame):
    # Async SQLAlchemy runs statements in a greenlet, whose stack ends before the app's code.
    greenlet = sys.modules["greenlet"].getcurrent() if "greenlet" in sys.modules else None
    while frame is not None:
        yield frame
        frame = frame.f_back
        if frame is None and greenlet is not None and greenlet.parent is not None:
            greenlet = greenlet.parent
            frame = greenlet.gr_frame


def _profile(frame, event, argument):
    name = frame.f_code.co_name if event == "call" else getattr(argument, "__name__", "") if event == "c_call" else ""
    if name not in _senders:
        return
    sites = sent.current().sites
    stack = _stack_of(frame)
    if len(sites) < _max_sites and (not sites or sites[-1][1] != stack):
        sites.append((1000 * _now(), stack))


def _stack_of(frame):
    """The lines of the project, the innermost first. Empty if only library code has led to the statement, as in a generic view."""
    stack = []
    for caller in _frames(frame):
        path = caller.f_code.co_filename
        # Beyond this frame are only middlewares that have passed the request on.
        if "/django/core/handlers/" in path or len(stack) == _max_frames:
            break
        file = _project_file(path)
        if file is not None:
            stack.append(f"{file}:{caller.f_lineno}")
    return stack
