"""Requests and responses, and their form in messages."""

from base64 import b64decode, b64encode
from collections import namedtuple
from zlib import MAX_WBITS, decompressobj
from zlib import error as ZlibError

# `url` is the path and the query. `headers` is a dict with names in lower case, and `body` is bytes.
Request = namedtuple("Request", "method url headers body")

read_methods = ("GET", "HEAD", "OPTIONS", "TRACE")
_max_response_bytes = 64_000


def encode_request(request):
    headers = {name: value for name, value in request.headers.items() if name not in ("content-length", "transfer-encoding")}
    return {"method": request.method, "url": request.url, "headers": headers, "body": b64encode(request.body).decode()}


def decode_request(message):
    headers = {name.lower(): str(value) for name, value in message["headers"].items()}
    return Request(message["method"], message["url"], headers, b64decode(message["body"]))


def encode_response(status, headers, body):
    lines, headers = headers.items() if hasattr(headers, "items") else headers, {}
    for name, value in lines:
        name = str(name).lower()
        headers[name] = f"{headers[name]}, {value}" if name in headers else str(value)
    if headers.get("content-encoding") in ("gzip", "deflate"):
        try:
            body = decompressobj(32 + MAX_WBITS).decompress(body, _max_response_bytes)
        except ZlibError:
            pass
    return {"status": int(status), "headers": headers, "body": b64encode(body[:_max_response_bytes]).decode()}
