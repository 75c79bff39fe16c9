"""Lists that n1 keeps in a file and streams to n2, which only serves reads. BUG names a model-written bug."""
import ctypes
import json
import locale
import mmap
import os
import socket
import socketserver
import sys
import threading
import time

name, data, port, primary, stream_port = sys.argv[1:]
bug = os.environ.get("BUG", "")
path = os.path.join(data, "log")
is_restarted = os.path.exists(path)
lists: dict[int, list[int]] = {}
appends: list[str] = []
lock = threading.Lock()


def apply(line: str) -> None:
    appends.append(line)
    for key, value in json.loads(line):
        lists[key] = lists.get(key, []) + [value]


def perform(steps: list[list]) -> dict:
    written = [[key, value] for kind, key, value in steps if kind == "append"]
    if (written and name != "n1") or (bug == "stuck-replica" and is_restarted):
        return {"type": "fail", "error": "refused"}
    if bug == "only-blind-writes-after-restart" and is_restarted and 0 < len(written) < len(steps):
        return {"type": "fail", "error": "refused"}
    if written and bug == "writes-only-after-restart" and not is_restarted:
        return {"type": "fail", "error": "refused"}
    if written and bug == "crashes-once" and not os.path.exists("crashed"):
        os.mkdir("crashed")
        print("panic", flush=True)
        os._exit(2)
    own = dict(lists)
    for step in steps:
        if step[0] == "r":
            step[2] = own.get(step[1])
        else:
            own[step[1]] = own.get(step[1], []) + [step[2]]
    if written and not (bug == "drops-blind-writes" and len(written) == len(steps)):
        log.write(json.dumps(written) + "\n")
        apply(json.dumps(written) + "\n")
    return {"type": "ok", "txn": steps}


def stream() -> None:
    link, sent = socket.create_server(("", int(stream_port))).accept()[0], 0
    while bug != "never-replicates":
        for line in appends[sent:]:
            link.sendall(line.encode())
            sent += 1
        time.sleep(0.05)


def follow() -> None:
    while (link := socket.socket()).connect_ex((primary, int(stream_port))):
        time.sleep(0.1)
    for line in link.makefile():
        with lock:
            apply(line)


class Handler(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        for line in self.rfile:
            with lock:
                answer = perform(json.loads(line)["txn"])
            self.wfile.write(json.dumps(answer).encode() + b"\n")


locale.setlocale(locale.LC_ALL, "")
for saved in open(path) if is_restarted else []:
    apply(saved)
if bug == "forgets-first-key":
    lists.pop(min(lists, default=0), None)
if "SHARED_KEY" in os.environ:
    assert ctypes.CDLL(None).shmget(int(os.environ["SHARED_KEY"]), 4096, 0o1600) >= 0
    shared = os.open("/dev/shm/store-" + os.environ["SHARED_KEY"], os.O_RDWR | os.O_CREAT)
    os.ftruncate(shared, 4096)
    memory = mmap.mmap(shared, 4096)
log = open(path, "a", buffering=1)
threading.Thread(target=stream if name == "n1" else follow, daemon=True).start()
socketserver.ThreadingTCPServer.allow_reuse_address = True
server = socketserver.ThreadingTCPServer(("", int(port)), Handler)
print("serving", flush=True)
server.serve_forever()
