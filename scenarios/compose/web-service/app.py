"""Counts visits in Redis. It uses only the standard library, so no image has to be built."""

import socket
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def count_visit():
    with socket.create_connection(("cache", 6379), timeout=1) as redis:
        redis.sendall(b"INCR visits\r\n")
        return int(redis.makefile().readline()[1:])


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            status, body = 200, f"visit {count_visit()}"
        except (OSError, ValueError) as error:
            status, body = 503, f"the cache is unavailable: {error}"
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


with suppress(KeyboardInterrupt):
    ThreadingHTTPServer(("", 8000), Handler).serve_forever()
