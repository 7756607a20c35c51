"""Converts between a WSGI environment and a Request."""

import re
from urllib.parse import quote, unquote_to_bytes

from .messages import Request


def _is_header(key):
    return key.startswith("HTTP_") or key == "CONTENT_TYPE"


def _text(value):
    return value.decode("latin-1") if isinstance(value, bytes) else str(value)


def request_of(environ, body):
    headers = {key.removeprefix("HTTP_").replace("_", "-").lower(): _text(value) for key, value in environ.items() if _is_header(key)}
    path = quote(_text(environ.get("PATH_INFO", "")).encode("latin-1", "replace"), safe="/@:,;=+!$&'()*")
    query = _text(environ.get("QUERY_STRING", ""))
    headers = {name: value for name, value in headers.items() if value}
    return Request(environ["REQUEST_METHOD"].upper(), f"{path}?{query}" if query else path, headers, body)


def environ_of(request, original, stream):
    """What is no part of a Request, such as the scheme and the client's address, comes from the test's `original` environment."""
    path, _, query = request.url.partition("?")
    environ = {key: value for key, value in original.items() if not _is_header(key) and not key.startswith("werkzeug.")}
    for name, value in request.headers.items():
        key = name.upper().replace("-", "_")
        environ[key if key == "CONTENT_TYPE" else f"HTTP_{key}"] = value
    environ.update({key: request.url for key in ("REQUEST_URI", "RAW_URI") if key in environ})
    environ.update(
        REQUEST_METHOD=request.method,
        PATH_INFO=unquote_to_bytes(path).decode("latin-1"),
        QUERY_STRING=query,
        CONTENT_LENGTH=str(len(request.body)),
    )
    environ["wsgi.input"] = stream
    return environ


def with_braces(pattern):
    """Rewrites the parameters of Django and Werkzeug, such as <int:id>, as {id}."""
    return re.sub(r"<(?:[^<>]*:)?(\w+)>", r"{\1}", pattern)
