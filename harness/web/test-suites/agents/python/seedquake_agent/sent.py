"""The requests of an attempt, and what each has done outside the databases."""

from contextvars import ContextVar

_current = ContextVar("seedquake_request", default=None)
_latest = None
# Whether this process is a fork made for attempts.
is_fork = False
# Whether attempts have run while a test of this process was paused.
has_attempts = False


class SentRequest:
    def __init__(self):
        self.calls = []
        self.refused = []
        self.sites = []
        # Its own SQLAlchemy sessions, by the id of the test's session that each replaces.
        self.sessions = {}

    def enter(self):
        global _latest
        _latest = self
        _current.set(self)


def current():
    """A thread that the app starts has no context, so its work counts for the latest request."""
    return _current.get() or _latest or SentRequest()
