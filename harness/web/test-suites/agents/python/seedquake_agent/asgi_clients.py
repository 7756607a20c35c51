"""Hooks Starlette's test client, which FastAPI uses, and the ASGITransport of httpx."""

import re
import sys
from functools import wraps
from threading import Lock, Thread
from urllib.parse import unquote

from .intercept import find_route, intercepted, is_wanted
from .messages import Request

_loop = None
_starting = Lock()


def hook_starlette(testclient):
    handle = testclient._TestClientTransport.handle_request

    @wraps(handle)
    def handle_request(self, request):
        if not is_wanted(request.method):
            return handle(self, request)
        with _intercepted(self, request, request.read()) as outcome:
            response = handle(self, request)
            if _may_be_endless(request, response):
                outcome.streams(response.status_code, response.headers)
                return response
            body = b"".join(response.stream)
            response.stream.close()
            outcome.response = _keep_body(response, body)
        return response

    testclient._TestClientTransport.handle_request = handle_request


def hook_httpx(httpx):
    handle = httpx.ASGITransport.handle_async_request

    @wraps(handle)
    async def handle_async_request(self, request):
        if not is_wanted(request.method):
            return await handle(self, request)
        with _intercepted(self, request, await request.aread()) as outcome:
            response = await handle(self, request)
            if _may_be_endless(request, response):
                outcome.streams(response.status_code, response.headers)
                return response
            body = b"".join([part async for part in response.stream])
            await response.stream.aclose()
            outcome.response = _keep_body(response, body)
        return response

    httpx.ASGITransport.handle_async_request = handle_async_request


def _may_be_endless(request, response):
    return request.method == "GET" and "content-length" not in response.headers and response.status_code not in (204, 304)


def _keep_body(response, body):
    """Newer clients stream the body, so it can be read only once. The test gets a stream that holds it."""
    library = sys.modules[type(response).__module__.partition(".")[0]]
    response.stream = library.ByteStream(body)
    return response.status_code, response.headers, body


def _intercepted(transport, original, body):
    url, app = original.url, transport.app
    request = Request(original.method, url.raw_path.decode("latin-1"), dict(original.headers), body)

    def scope_of(other):
        path, _, query = other.url.partition("?")
        headers = {"host": url.netloc.decode(), **other.headers, "content-length": str(len(other.body))}
        return {
            "type": "http",
            "asgi": {"version": "3.0"},
            "http_version": "1.1",
            "method": other.method,
            "scheme": url.scheme,
            "path": unquote(path),
            "raw_path": path.encode(),
            "root_path": transport.root_path,
            "query_string": query.encode(),
            "headers": [(name.encode(), value.encode()) for name, value in headers.items()],
            "client": getattr(transport, "client", ("testclient", 50000)),
            "server": (url.host, url.port or (443 if url.scheme == "https" else 80)),
            "state": dict(getattr(transport, "app_state", {})),
        }

    route = find_route(request.method, app, lambda: _pattern_of(app, scope_of(request)), lambda: _routes_in(app))
    return intercepted(request, route, lambda other: _run_in_loop(_call(app, scope_of(other), other.body)))


def _run_in_loop(coroutine):
    """The requests of an attempt share one event loop, as on a server, so that the app's locks and async pools work."""
    import asyncio

    global _loop
    with _starting:
        if _loop is None:
            _loop = asyncio.new_event_loop()
            Thread(target=_loop.run_forever, daemon=True).start()
    return asyncio.run_coroutine_threadsafe(coroutine, _loop).result()


async def _call(app, scope, body):
    import asyncio

    incoming = [{"type": "http.request", "body": body}]
    start, chunks, has_ended = {}, [], asyncio.Event()

    async def receive():
        if incoming:
            return incoming.pop()
        await has_ended.wait()
        return {"type": "http.disconnect"}

    async def send(message):
        if message["type"] == "http.response.start":
            start.update(message)
        elif message["type"] == "http.response.body":
            chunks.append(message.get("body", b""))
            if not message.get("more_body"):
                has_ended.set()

    await app(scope, receive, send)
    headers = [(name.decode("latin-1"), value.decode("latin-1")) for name, value in start.get("headers", ())]
    return start["status"], headers, b"".join(chunks)


def _children(app):
    """The routes of an app or a mount, which middleware may wrap. None for an endpoint."""
    for _ in range(20):
        if hasattr(app, "effective_route_contexts"):
            # A router that FastAPI has included without copying its routes.
            return list(app.effective_route_contexts())
        if hasattr(app, "routes"):
            return app.routes
        app = None if hasattr(app, "endpoint") else getattr(app, "app", None)
    return None


def _endpoints(app, prefix=""):
    for route in _children(app) or ():
        path = prefix + (getattr(route, "path", None) or "")
        if _children(route) is not None:
            yield from _endpoints(route, path)
        elif hasattr(route, "methods"):
            yield route, path


def _with_braces(path):
    return re.sub(r"\{(\w+):\w+\}", r"{\1}", path)


def _routes_in(app):
    return [(method, _with_braces(path)) for route, path in _endpoints(app) for method in route.methods or ["*"]]


def _pattern_of(app, scope):
    from starlette.routing import compile_path

    for route, path in _endpoints(app):
        if scope["method"] in (route.methods or [scope["method"]]):
            if compile_path(path)[0].match(scope["path"].removeprefix(scope["root_path"])):
                return _with_braces(path)
    return None
