"""A set as a stream of NATS JetStream, with one message for each element. Speaks the text protocol of NATS."""

import json
import socket
import sys
import time
import uuid
from typing import Any

# A server repairs its stream from the Raft log, until it compacts that at 8 MiB. Small messages would not get there in one run.
PADDING = "x" * 16_000


class Connection:
    def __init__(self, address: str) -> None:
        self.link = socket.create_connection((address, 4222), timeout=1.5).makefile("rwb")
        self.inbox = uuid.uuid4().hex
        self.send(f'CONNECT {{"verbose": false}}\r\nSUB {self.inbox} 1')

    def send(self, text: str) -> None:
        self.link.write(text.encode() + b"\r\n")
        self.link.flush()

    def receive(self) -> Any:
        while not (line := self.link.readline()).startswith(b"MSG"):
            if not line:
                raise OSError("the server has closed the connection")
            if line.startswith(b"PING"):
                self.send("PONG")
        answer = json.loads(self.link.read(int(line.split()[-1]) + 2))
        if "error" in answer:
            raise OSError(answer["error"]["description"])
        return answer

    def ask(self, subject: str, body: object) -> Any:
        text = json.dumps(body)
        self.send(f"PUB {subject} {self.inbox} {len(text)}\r\n{text}")
        return self.receive()

    def info(self) -> Any:
        return self.ask("$JS.API.STREAM.INFO.set", {"subjects_filter": "element.*"})


def perform(server: Connection, request: dict[str, Any]) -> dict[str, Any]:
    if request["type"] == "add":
        server.ask(f"element.{request['element']}", PADDING)
        return {"type": "ok"}
    info = server.info()
    if not info["cluster"].get("leader"):
        return {"type": "fail", "error": "no leader"}
    return {"type": "ok", "value": [int(subject.split(".")[1]) for subject in info["state"].get("subjects", {})]}


def create(address: str) -> None:
    while True:
        try:
            Connection(address).ask("$JS.API.STREAM.CREATE.set", {"name": "set", "subjects": ["element.*"], "num_replicas": 3})
            return
        except OSError:  # the servers have no leader yet
            time.sleep(0.5)


def serve(address: str) -> None:
    server = None
    for line in sys.stdin:
        try:
            server = server or Connection(address)
            reply = perform(server, json.loads(line))
        except (OSError, ValueError) as error:
            reply, server = {"type": "info" if server else "fail", "error": str(error)}, None
        print(json.dumps(reply), flush=True)


if sys.argv[2:] == ["leader"]:
    print(Connection(sys.argv[1]).info()["cluster"].get("leader"))
else:
    (create if sys.argv[2:] == ["create"] else serve)(sys.argv[1])
