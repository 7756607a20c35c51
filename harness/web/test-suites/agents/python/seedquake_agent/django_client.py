"""Hooks Django's test client, on which that of Django REST framework is built, and reads the URL configuration."""

import re
import sys
from copy import copy, deepcopy
from functools import wraps

from . import wsgi
from .intercept import find_route, intercepted, is_wanted

_exception_key = "seedquake.exception"


def hook(client):
    call = client.ClientHandler.__call__

    @wraps(call)
    def __call__(self, environ):
        payload = environ.get("wsgi.input")
        if not is_wanted(environ.get("REQUEST_METHOD", "GET")) or not isinstance(payload, client.FakePayload):
            return call(self, environ)
        request = wsgi.request_of(environ, deepcopy(payload).read())
        original = dict(environ)
        if self._middleware_chain is None:
            # Otherwise each attempt would load it, and two requests would not share it.
            self.load_middleware()

        def send(other):
            client.got_request_exception.connect(_keep_exception)
            own = wsgi.environ_of(other, original, client.FakePayload(other.body))
            response = call(_with_own_user(self), own)
            if response.status_code == 500 and _exception_key in own:
                # It says more than the error page.
                raise own[_exception_key]
            cookies = [("set-cookie", cookie.OutputString()) for cookie in response.cookies.values()]
            return response.status_code, [*response.items(), *cookies], b"".join(response) if response.streaming else response.content

        with intercepted(request, _route_of(request.method, environ), send) as outcome:
            response = call(self, environ)
            if response.streaming:
                outcome.streams(response.status_code, response.items())
            else:
                outcome.response = (response.status_code, response.items(), response.content)
        return response

    client.ClientHandler.__call__ = __call__


def _keep_exception(request=None, **_):
    if request is not None:
        request.META[_exception_key] = sys.exc_info()[1]


def _with_own_user(handler):
    """`force_authenticate` gives every request the same object. On a server, each request reads its user from the database."""
    user = getattr(handler, "_force_user", None)
    if getattr(getattr(user, "_state", None), "adding", True) is not False:
        return handler
    handler = copy(handler)
    handler._force_user = copy(user)
    handler._force_user.refresh_from_db()
    return handler


def _route_of(method, environ):
    from django.core.handlers.wsgi import get_path_info
    from django.urls import get_resolver

    try:
        resolver = get_resolver()
    except AttributeError:
        # There is no ROOT_URLCONF.
        return None
    return find_route(method, resolver, lambda: _pattern_of(resolver.resolve(get_path_info(environ)).route), lambda: _routes_in(resolver))


def _routes_in(resolver, prefix=""):
    for entry in resolver.url_patterns:
        route = prefix + str(entry.pattern).removeprefix("^")
        if hasattr(entry, "url_patterns"):
            # The admin site has several routes for each model, and they are Django's to test.
            if entry.app_name != "admin":
                yield from _routes_in(entry, route)
        elif not re.search(r"<(?:drf_format_suffix:)?format>", route):
            yield from ((method.upper(), _pattern_of(route)) for method in _methods_of(entry.callback))


def _methods_of(view):
    if getattr(view, "actions", None):
        return list(view.actions)
    cls = getattr(view, "view_class", None)
    if cls is not None:
        return [method for method in cls.http_method_names if hasattr(cls, method)]
    # require_http_methods keeps its list in a closure.
    while hasattr(view, "__code__"):
        cells = dict(zip(view.__code__.co_freevars, view.__closure__ or ()))
        if "request_method_list" in cells:
            return cells["request_method_list"].cell_contents
        view = getattr(view, "__wrapped__", None)
    return ["*"]


def _pattern_of(route):
    """Rewrites a route of path() or re_path() with its parameters in braces."""
    pattern, depth = "", 0
    for token in re.findall(r"\(\?P<\w+>|\\.|\[(?:\\.|[^\]])*\]|.", route):
        if token.startswith("("):
            if depth == 0:
                pattern += f"{{{token[4:-1] or 'value'}}}"
            depth += 1
        elif token == ")":
            depth -= 1
        elif depth == 0 and token not in ("^", "$", "?", "\\Z"):
            pattern += token.removeprefix("\\")
    return "/" + wsgi.with_braces(pattern)
