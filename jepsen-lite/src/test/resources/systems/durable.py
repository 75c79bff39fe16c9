"""Registers in a file with fsync, and a lock and a set in memory, on one server. BUG names a model-written bug or habit."""
import json
import os
import signal
import socketserver
import sys
import threading
import time

data, port = sys.argv[1:]
bug = os.environ.get("BUG", "")
log = open(data + "/log", "a+", buffering=1)
if bug == "id-without-fsync":
    if not os.path.exists(data + "/id"):
        with open(data + "/id", "w") as file:
            file.write("7")
    int(open(data + "/id").read())
os.fsync(os.open(data, os.O_RDONLY))
log.seek(0)
writes = [(0.0, *json.loads(line)) for line in log]
lock = threading.Lock()
grants, released, tokens, elements = [], [0], [None], []


def value(key: int, age: int) -> object:
    if bug == "needs-the-real-clock" and "faketime" in os.environ.get("LD_PRELOAD", "") and len(writes) % 2:
        return -1
    return next((new for at, same, new in reversed(writes) if same == key and at <= time.time() - age), None)


def perform_in_memory(request: dict) -> dict:
    if request["type"] == "acquire":  # the lock expires at every tenth attempt to take it
        if bug == "never-expires":
            grants.append(released[-1] == sum(grants))
        else:
            grants.append(len(grants) % 10 == 0 or len(tokens) < 2)
        return {"type": "ok", "token": sum(grants)} if grants[-1] else {"type": "fail", "error": "taken"}
    if request["type"] == "write":
        if request["token"] < sum(grants) and bug != "unfenced":
            return {"type": "fail", "error": "lost"}
        tokens.append(request["token"])
        return {"type": "ok", "previous": tokens[-2]}
    if request["type"] == "release":
        released.append(max(released[-1], request["token"]))
    if request["type"] == "add":
        elements.extend([request["element"]] * (2 if bug == "adds-twice" else 1))
    return {"type": "ok", "value": elements}


def perform(request: dict) -> dict:
    if "key" not in request:
        return perform_in_memory(request)
    key, new = request["key"], request.get("to", request.get("value"))
    if request["type"] == "read":
        return {"type": "ok", "value": value(key, 3 if bug == "lags" else 0)}
    if request["type"] == "cas" and value(key, 0) != request["from"]:
        return {"type": "fail", "error": "another value"}
    writes.append((time.time(), key, new))
    log.write(json.dumps([key, new]) + "\n")
    if bug != "late-fsync":
        os.fsync(log.fileno())
    return {"type": "ok"}


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            with lock:
                before = len(writes)
                self.wfile.write(json.dumps(perform(json.loads(line))).encode() + b"\n")
                if len(writes) > before:
                    os.fsync(log.fileno())


if bug == "crashes-at-stop":
    signal.signal(signal.SIGTERM, lambda *_: os.kill(os.getpid(), signal.SIGSEGV))
if bug == "fails-at-stop":
    signal.signal(signal.SIGTERM, lambda *_: os._exit(3))
socketserver.ThreadingTCPServer.allow_reuse_address = True
server = socketserver.ThreadingTCPServer(("", int(port)), Handler)
print("serving", flush=True)
server.serve_forever()
