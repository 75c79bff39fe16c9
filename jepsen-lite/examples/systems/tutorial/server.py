"""A small key-value store. The primary, n1, keeps the data in a write-ahead log; the other servers forward requests to it."""
import json
import os
import socket
import socketserver
import sys
import threading

name, data, address, port, primary = sys.argv[1:]
log = open(os.path.join(data, "log"), "a+b")
lock = threading.Lock()
UNKNOWN = {"type": "info"}


def recover() -> dict:
    """Reads the log, and drops a last line that a crash has left incomplete."""
    log.seek(0)
    lines = [line for line in log if line.endswith(b"\n")]
    log.truncate(sum(map(len, lines)))
    os.fsync(log.fileno())
    os.fsync(os.open(data, os.O_RDONLY))  # the name of a new file must be durable, too
    return dict(map(json.loads, lines))


def execute(request: dict) -> dict:
    key = request["key"]
    with lock:
        if request["type"] == "read":
            return {"type": "ok", "value": values.get(key)}
        if request["type"] == "cas" and values.get(key) != request["from"]:
            return {"type": "fail", "error": "another value"}
        value = request["to" if request["type"] == "cas" else "value"]
        log.write(json.dumps([key, value]).encode() + b"\n")
        log.flush()
        os.fsync(log.fileno())
        values[key] = value
        return {"type": "ok"}


def forward(request: dict) -> dict:
    try:
        with socket.create_connection((primary, int(port)), timeout=0.5) as connection:
            connection.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(connection.makefile().readline())
    except (OSError, ValueError):  # the primary did not answer
        return UNKNOWN


class Connection(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            request = json.loads(line)
            answer = execute(request) if name == "n1" else forward(request)
            self.wfile.write(json.dumps(answer).encode() + b"\n")


class Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = True
    request_queue_size = 100


values = recover()
server = Server((address, int(port)), Connection)
print("serving", len(values), "keys", flush=True)
server.serve_forever()
