"""The node library: messages, timers and durable state for one Raft server. Everything runs on one thread."""

import faulthandler
import json
import os
import random
import signal
import sys
from pathlib import Path
from types import FrameType
from typing import Any, Callable, TextIO

Json = dict[str, Any]


class Node:
    """All that a server knows about the world."""

    id: str
    peers: list[str]  # The other servers.
    now: int  # Simulated time, in milliseconds.
    random: random.Random  # With any other source of random numbers, a run would not repeat.
    max_log: int  # The number of applied entries in the log at which a snapshot is due; 0 for never.

    def on(self, kind: str, handler: Callable[[str, Json], None]) -> None:
        """Sets the handler for one type of message. It gets the sender and the message."""
        self._handlers[kind] = handler

    def on_request(self, handler: Callable[[Json], None]) -> None:
        """Sets the handler for the requests of clients. "client" and "serial" identify one, also if it is repeated."""
        for kind in "read", "write", "cas":
            self.on(kind, lambda client, body: handler({"client": client, "serial": body.pop("msg_id"), **body}))

    def send(self, to: str, message: Json) -> None:
        """Sends a message at once. It must have a "type"."""
        self._out.write(json.dumps({"src": self.id, "dest": to, "body": message}) + "\n")

    def reply(self, request: Json, result: Json) -> None:
        """Answers a client."""
        self.send(request["client"], {**result, "in_reply_to": request["serial"]})

    def set_timer(self, name: str, millis: float, action: Callable[[], None]) -> None:
        """Runs an action once, after a delay. Replaces the timer that has this name."""
        self._timers[name] = self.now + max(1, round(millis)), name, action

    def cancel_timer(self, name: str) -> None:
        self._timers.pop(name, None)

    def save(self, state: Json) -> None:
        """Replaces the durable state, atomically. Without the judge, it survives a kill, but not a power loss."""
        self._saved = json.dumps(state)
        if self._judge:
            self.send("judge", {"type": "save", "state": state})
        else:
            self._file.with_suffix(".new").write_text(self._saved)
            self._file.with_suffix(".new").replace(self._file)

    def load(self) -> Json | None:
        """The state that was saved last; None on a new server. As always in JSON, keys have become strings."""
        return json.loads(self._saved)

    # The rest speaks to the tester. A Raft calls only run().

    def __init__(self, init: Json, out: TextIO, start: Callable[[Node], object]) -> None:
        self._judge = init.get("judge", {})
        self.id = init["node_id"]
        self.peers = [other for other in init["node_ids"] if other != self.id]
        self.random = random.Random(self._judge.get("seed", os.environ.get("JEPSEN_LITE_SEED")))
        self.max_log = self._judge.get("max_log", 0)
        self._file = Path(self.id + ".json")
        has_file = not self._judge and self._file.exists()
        self._saved = self._file.read_text() if has_file else json.dumps(self._judge.get("state"))
        self._out = out
        self._handlers: dict[str, Callable[[str, Json], None]] = {}
        self._timers: dict[str, tuple[int, str, Callable[[], None]]] = {}
        self._inbox: list[tuple[Any, ...]] = [(start, self)]
        self._ran: dict[str, None] = {}

    def _receive(self, sender: str, body: Json) -> None:
        if body["type"] == "init":
            self.send(sender, {"type": "init_ok", "in_reply_to": body["msg_id"], "tick_ms": 10})
        elif body["type"] == "tick":
            self.now, self._ran = body["now"], {}
            if self._judge.get("trace"):
                sys.settrace(self._note_line)
            if "break" in body:
                breakpoint()  # The step that breaks a rule is next.
            self._step()
            due = min(self._timers.values(), default=[-1])[0]
            self.send(sender, {"type": "tick_ok", "in_reply_to": body["msg_id"], "next_timer": due, "ran": [*self._ran]})
        elif body["type"] in self._handlers:  # It waits for the tick that follows, because only a tick tells the time.
            self._inbox.append((self._handlers[body["type"]], sender, body))
        else:
            raise LookupError(f"no handler for {body['type']}")

    def _step(self) -> None:
        while not self._inbox and self._timers and min(self._timers.values())[0] <= self.now:
            _, name, action = min(self._timers.values())
            del self._timers[name]
            action()
        while self._inbox:
            handler, *arguments = self._inbox.pop(0)
            handler(*arguments)

    def _note_line(self, frame: FrameType, event: str, _: object) -> Any:
        file = frame.f_code.co_filename
        if event == "line":
            self._ran[f"{os.path.basename(file)}:{frame.f_lineno}"] = None
        return self._note_line if file != __file__ and os.path.dirname(file) == os.path.dirname(__file__) else None


def run(start: Callable[[Node], object]) -> None:
    """Calls start at each start of the server. Reads standard input, or replays the file that the argument names."""
    lines, out = (open(sys.argv[1], "rb"), open(os.devnull, "w")) if sys.argv[1:] else (sys.stdin.buffer, sys.stdout)
    sys.stdout = sys.stderr
    if hasattr(signal, "SIGQUIT"):
        faulthandler.register(signal.SIGQUIT)  # The judge asks where an endless loop is.
    for message in map(json.loads, lines):
        if message["body"]["type"] == "init":
            node = Node(message["body"], out, start)
        node._receive(message["src"], message["body"])
        out.flush()
