"""Queues emails in Redis, and sends them in a worker. It uses only the standard library."""

import json
import socket
import sys
import time
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def read_reply(lines):
    line = lines.readline().decode().strip()
    if line[:1] == "*":
        return None if line == "*-1" else [read_reply(lines) for _ in range(int(line[1:]))]
    if line[:1] == "$":
        return None if line == "$-1" else lines.read(int(line[1:]) + 2)[:-2].decode()
    if line[:1] in ("+", ":"):
        return line[1:]
    raise OSError(line or "no reply")


def redis(*words):
    parts = [str(word).encode() for word in words]
    with socket.create_connection(("queue", 6379), timeout=6 if words[0][0] == "B" else 1) as connection:
        connection.sendall(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts))
        return read_reply(connection.makefile("rb"))


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.respond(200, lambda: redis("SMEMBERS", "sent"))

    def do_POST(self):
        email = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.respond(202, lambda: redis("RPUSH", "queued", email["subject"]))

    def respond(self, status, work):
        try:
            body = json.dumps(work())
        except OSError as error:
            status, body = 503, f"the queue is unavailable: {error}"
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())


def send(subject):
    time.sleep(0.2)
    redis("SADD", "sent", subject)


def worker():
    # The bug: from here on, only this process knows of the email.
    popped = redis("BLPOP", "queued", 5)
    if popped is not None:
        send(popped[1])


def fixed_worker():
    # The email stays in the queue until it has been sent.
    subject = redis("BLMOVE", "queued", "queued", "LEFT", "LEFT", 5)
    if subject is not None:
        send(subject)
        redis("LREM", "queued", 1, subject)


with suppress(KeyboardInterrupt):
    if sys.argv[1] == "web":
        ThreadingHTTPServer(("", 8000), Handler).serve_forever()
    take_one = {"worker": worker, "fixed-worker": fixed_worker}[sys.argv[1]]
    while True:
        try:
            take_one()
        except OSError:
            time.sleep(1)
