"""Hooks Werkzeug's test client, on which Flask's is built."""

from functools import wraps
from io import BytesIO

from . import wsgi
from .intercept import find_route, intercepted, is_wanted


def hook(test):
    from werkzeug.wrappers import Response
    from werkzeug.wsgi import ClosingIterator

    run = test.run_wsgi_app

    @wraps(run)
    def run_wsgi_app(app, environ, buffered=False):
        # Werkzeug also calls this to convert responses and exceptions, which are WSGI apps.
        is_response = isinstance(app, (Response, Exception))
        stream = environ.get("wsgi.input") if isinstance(environ, dict) else None
        if is_response or not hasattr(stream, "seek") or not is_wanted(environ.get("REQUEST_METHOD", "GET")):
            return run(app, environ, buffered)
        position = stream.tell()
        request = wsgi.request_of(environ, stream.read())
        stream.seek(position)
        original = dict(environ)

        def send(other):
            chunks, status, headers = run(app, wsgi.environ_of(other, original, BytesIO(other.body)), True)
            return int(status[:3]), list(headers), b"".join(chunks)

        with intercepted(request, _route_of(app, request.method, environ), send) as outcome:
            chunks, status, headers = run(app, environ, buffered)
            if buffered or "content-length" in headers or status[:3] == "204":
                body = list(chunks)
                outcome.response = (int(status[:3]), list(headers), b"".join(body))
                chunks = body if buffered else ClosingIterator(body, getattr(chunks, "close", None))
            else:
                outcome.streams(int(status[:3]), list(headers))
        return chunks, status, headers

    test.run_wsgi_app = run_wsgi_app


def _route_of(app, method, environ):
    def pattern():
        rule, _ = app.url_map.bind_to_environ(dict(environ)).match(return_rule=True)
        return wsgi.with_braces(rule.rule)

    def routes():
        return [(verb, wsgi.with_braces(rule.rule)) for rule in app.url_map.iter_rules() for verb in rule.methods or ["*"]]

    return find_route(method, app, pattern, routes)
