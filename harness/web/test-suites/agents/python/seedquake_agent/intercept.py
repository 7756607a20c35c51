"""Takes a request of a test through the protocol. The test's own process runs only that request, and relays the attempts."""

from contextlib import contextmanager
from contextvars import ContextVar
from itertools import count
from threading import RLock

from . import network, programs, sent
from .channel import receive_any, supervisor
from .forks import no_result, start_template
from .messages import encode_request, encode_response, read_methods
from .timeouts import alarm_paused

_ids = count(1)
# Held from a message until its reply, so the requests of a test's other threads wait during attempts.
_exchange = RLock()
_is_inside = ContextVar("seedquake_inside", default=False)
_routers = {}
_routes = set()


def is_wanted(method):
    """False also for a request that the app sends to itself."""
    method = str(method).upper()
    return (method == "GET" or method not in read_methods) and not sent.is_fork and not _is_inside.get() and not supervisor().is_closed


def find_route(method, router, pattern_of, list_routes):
    """Returns the route, or None if it is unknown. Reports the router's write routes when it is first seen."""
    try:
        if id(router) not in _routers:
            # Only the latest is kept, because a suite may create an app for each test.
            _routers.clear()
            _routers[id(router)] = router
            routes = {f"{verb} {pattern}" for verb, pattern in list_routes() if verb not in read_methods} - _routes
            _routes.update(routes)
            supervisor().send({"kind": "routes", "routes": sorted(routes)})
        pattern = pattern_of()
    except Exception:
        # The app reports a path without a route, or a broken router, in its own way.
        return None
    return pattern and f"{method} {pattern}"


class Outcome:
    """Filled in by the hook of a test client. `response` is (status, headers, body)."""

    response = None
    obstacle = None

    def streams(self, status, headers):
        self.response = (status, headers, b"")
        self.obstacle = "its response is a stream"


@contextmanager
def intercepted(request, route, send):
    """Wraps the test's own request. `send` repeats a Request in a fork, and returns (status, headers, body)."""
    channel, outcome, template = supervisor(), Outcome(), None
    common = {"id": next(_ids), **({"route": route} if route else {})}
    programs.forget_ended()
    with _exchange, alarm_paused():
        channel.send({"kind": "request", "method": request.method, "url": request.url, **common})
        reply = channel.receive()
    network.watch(outcome)
    if reply is not None and reply["mayRace"]:
        try:
            template = start_template(send)
        except (OSError, RuntimeError) as error:
            outcome.obstacle = f"the test process could not be forked ({error})"
    token = _is_inside.set(True)
    try:
        yield outcome
    finally:
        _is_inside.reset(token)
        try:
            message = {"kind": "response", "request": encode_request(request), "otherStores": network.other_stores(outcome)}
            message["hasWorkers"] = programs.has_workers()
            if outcome.response is not None:
                message["response"] = encode_response(*outcome.response)
            if outcome.obstacle is not None:
                message["obstacle"] = outcome.obstacle
            with _exchange, alarm_paused():
                channel.send({**message, **common})
                _relay(channel, template and template.channel)
        except BaseException:
            # Later replies would be taken for those of other requests.
            channel.close()
            raise
        finally:
            if template is not None:
                template.stop()


def _relay(channel, template):
    """Returns at `finish`. If the template has died, its requests get no response."""
    awaits_done = False
    while True:
        source, message = receive_any(channel, template)
        if source is not channel:
            if message is not None:
                awaits_done = awaits_done and message["kind"] != "done"
                channel.send(message)
        elif message is None or message["kind"] == "finish":
            return
        else:
            sent.has_attempts = True
            awaits_done = message["kind"] != "send"
            if template is not None and not template.is_closed:
                template.send(message)
            elif not awaits_done:
                channel.send(no_result(message["id"]))
        if awaits_done and (template is None or template.is_closed):
            awaits_done = False
            channel.send({"kind": "done"})
