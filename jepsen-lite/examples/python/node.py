"""What the example programs share: messages, timers, calls to services, and a file that survives kills.

Everything runs on one thread. If the tester offers ticks, they are the only clock, so the same input always gives the
same output. A program keeps that property as long as it does not iterate over a set of strings, whose order differs
from run to run.
"""

import json
import os
import random
import select
import sys
import time
import types

TICK_MS = 100

NOT_SUPPORTED = 10
KEY_DOES_NOT_EXIST = 20
PRECONDITION_FAILED = 22
TXN_CONFLICT = 30


class Error(Exception):
    """An error of the protocol. If a handler raises it, the client gets it as the response."""

    def __init__(self, code, text=""):
        super().__init__(text)
        self.code = code


class Node:
    def __init__(self):
        self.id = None
        self.peers = []
        self._ticks = os.environ.get("JEPSEN_LITE_TICKS") == "1"
        self._handlers = {}
        self._timers = []
        self._calls = {}
        # The response to a call from before a restart can still arrive, and must not match a new call.
        self._last_msg_id = random.Random(os.environ.get("JEPSEN_LITE_SEED")).randrange(2**30)

    def handler(self, function):
        """Makes `async def NAME(src, body)`, or `on_NAME`, the handler for messages of the type NAME.

        If the message has a msg_id, the response is NAME_ok with the fields that the handler returns.
        """
        self._handlers[function.__name__.removeprefix("on_")] = function
        return function

    def every(self, interval_ms):
        """Calls the decorated function at this interval."""

        def register(function):
            self._timers.append(types.SimpleNamespace(function=function, interval=interval_ms, due=0))
            return function

        return register

    def send(self, dest, body):
        print(json.dumps({"src": self.id, "dest": dest, "body": body}))

    @types.coroutine
    def call(self, service, body):
        """Awaits the response of a service. There is no timeout, because links to services lose nothing."""
        self._last_msg_id += 1
        self.send(service, {**body, "msg_id": self._last_msg_id})
        response = yield self._last_msg_id
        if response["type"] == "error":
            raise Error(response["code"], response.get("text", ""))
        return response

    def run(self):
        start = time.monotonic()
        unfinished = b""
        while True:
            if self._ticks or select.select([0], [], [], TICK_MS / 1000)[0]:
                data = os.read(0, 1 << 16)
                if not data:
                    return
                *lines, unfinished = (unfinished + data).split(b"\n")
                for line in lines:
                    self._receive(json.loads(line))
            if not self._ticks and self.id:
                self._run_timers((time.monotonic() - start) * 1000)
            sys.stdout.flush()

    def _receive(self, message):
        body = message["body"]
        if body["type"] == "init":
            self.id = body["node_id"]
            self.peers = [other for other in body["node_ids"] if other != self.id]
            self._reply(message, {"type": "init_ok", **({"tick_ms": TICK_MS} if self._ticks else {})})
        elif body["type"] == "tick":
            self._run_timers(body["now"])
            self._reply(message, {"type": "tick_ok"})
        elif "in_reply_to" in body:
            if body["in_reply_to"] in self._calls:
                self._resume(*self._calls.pop(body["in_reply_to"]), body)
        elif body["type"] in self._handlers:
            self._resume(message, self._handlers[body["type"]](message["src"], body), None)
        else:
            self._reply(message, {"type": "error", "code": NOT_SUPPORTED, "text": f"unknown type {body['type']}"})

    def _resume(self, request, coroutine, response):
        """Runs a handler until its next call or its end."""
        try:
            self._calls[coroutine.send(response)] = request, coroutine
        except StopIteration as end:
            self._reply(request, {"type": request["body"]["type"] + "_ok", **(end.value or {})})
        except Error as error:
            self._reply(request, {"type": "error", "code": error.code, "text": str(error)})

    def _reply(self, request, body):
        if "msg_id" in request["body"]:
            self.send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]})

    def _run_timers(self, now):
        for timer in self._timers:
            if now >= timer.due:
                timer.due = now + timer.interval
                timer.function()


class Store:
    """A client for the service lin-kv, seq-kv or lww-kv."""

    def __init__(self, node, service):
        self._node = node
        self._service = service

    async def read(self, key, default=None):
        try:
            return (await self._node.call(self._service, {"type": "read", "key": key}))["value"]
        except Error as error:
            if error.code != KEY_DOES_NOT_EXIST:
                raise
            return default

    async def write(self, key, value):
        await self._node.call(self._service, {"type": "write", "key": key, "value": value})

    async def cas(self, key, old, new):
        """Sets the key if it has the value `old` or does not exist, and returns whether it did."""
        request = {"type": "cas", "key": key, "from": old, "to": new, "create_if_not_exists": True}
        try:
            await self._node.call(self._service, request)
            return True
        except Error as error:
            if error.code != PRECONDITION_FAILED:
                raise
            return False

    async def create(self, key, value):
        """Sets the key if it does not exist, and returns whether it did."""
        return await self.cas(key, "a value that no key has", value)


class Journal:
    """A list of records in a file. It is never synced, so it survives a kill, but not the fault power-loss."""

    def __init__(self, name):
        self._file = open(name, "ab+")
        self._file.seek(0)
        content = self._file.read()
        # A kill can cut off the last line. No message depends on that line, so it is discarded.
        content = content[: content.rfind(b"\n") + 1]
        self._file.truncate(len(content))
        self.recovered = [json.loads(line) for line in content.splitlines()]

    def append(self, record):
        self._file.write(json.dumps(record).encode() + b"\n")
        self._file.flush()
