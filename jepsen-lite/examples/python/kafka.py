#!/usr/bin/env python3
"""kafka: each message is a key in lin-kv. A sender creates the first offset that is free, so a log has no holes."""

from collections import defaultdict

from node import Node, Store

MESSAGES_PER_POLL = 20

node = Node()
store = Store(node, "lin-kv")
known = {}  # Messages never change, so a node can keep those that it has seen.
next_offset = defaultdict(int)  # For each log, all offsets below this one are taken.


def remember(key, offset, message):
    known[key, offset] = message
    next_offset[key] = max(next_offset[key], offset + 1)


@node.handler
async def send(src, body):
    key = body["key"]
    offset = next_offset[key]
    while not await store.create(f"log/{key}/{offset}", body["msg"]):
        offset = max(offset + 1, next_offset[key])
    remember(key, offset, body["msg"])
    return {"offset": offset}


async def messages_from(key, first):
    messages = []
    for offset in range(first, first + MESSAGES_PER_POLL):
        if (key, offset) not in known:
            message = await store.read(f"log/{key}/{offset}")
            if message is None:
                break
            remember(key, offset, message)
        messages.append([offset, known[key, offset]])
    return messages


@node.handler
async def poll(src, body):
    return {"msgs": {key: await messages_from(key, first) for key, first in body["offsets"].items()}}


@node.handler
async def commit_offsets(src, body):
    for key, offset in body["offsets"].items():
        # A slow client must not move the offset back.
        while (committed := await store.read(f"committed/{key}", -1)) < offset:
            if await store.cas(f"committed/{key}", committed, offset):
                break


@node.handler
async def list_committed_offsets(src, body):
    offsets = {key: await store.read(f"committed/{key}") for key in body["keys"]}
    return {"offsets": {key: offset for key, offset in offsets.items() if offset is not None}}


node.run()
