"""Registers that n1 keeps in a file. The other servers forward to it; with BUG=stale they make up reads when that fails."""
import json
import os
import socket
import socketserver
import sys
import threading

name, data, port, primary, primary_port = sys.argv[1:]
path = os.path.join(data, "values")
values = dict(json.loads(line) for line in open(path)) if os.path.exists(path) else {}
lock = threading.Lock()


def execute(request):
    key = request["key"]
    with lock:
        if request["type"] == "read":
            return {"type": "ok", "value": values.get(key)}
        if request["type"] == "cas" and values.get(key) != request["from"]:
            return {"type": "fail"}
        values[key] = request.get("value", request.get("to"))
        with open(path, "a") as file:
            file.write(json.dumps([key, values[key]]) + "\n")
            file.flush()
            if os.environ.get("BUG") != "no-fsync":
                os.fsync(file.fileno())
        return {"type": "ok"}


def forward(request):
    try:
        with socket.create_connection((primary, int(primary_port)), timeout=1) as connection:
            connection.sendall(json.dumps(request).encode() + b"\n")
            return json.loads(connection.makefile().readline())
    except (OSError, ValueError):
        is_stale = request["type"] == "read" and os.environ.get("BUG") == "stale"
        return {"type": "ok", "value": 99} if is_stale and served.is_set() else {"type": "info"}


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        for line in self.rfile:
            answer = (execute if name == "n1" else forward)(json.loads(line))
            if answer["type"] == "ok":
                served.set()
            self.wfile.write(json.dumps(answer).encode() + b"\n")


served = threading.Event()
socketserver.ThreadingTCPServer.allow_reuse_address = True
socketserver.ThreadingTCPServer.request_queue_size = 100
server = socketserver.ThreadingTCPServer(("", int(port)), Handler)
print("<b>serving</b>", name, "with", [interface for _, interface in socket.if_nameindex()], flush=True)
server.serve_forever()
