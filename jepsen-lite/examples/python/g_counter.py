#!/usr/bin/env python3
"""g-counter: one number in seq-kv, changed by compare-and-swap."""

from node import Node, Store

node = Node()
store = Store(node, "seq-kv")


@node.handler
async def add(src, body):
    while True:
        value = await store.read("counter", 0)
        if await store.cas("counter", value, value + body["delta"]):
            return


@node.handler
async def read(src, body):
    # seq-kv may answer from the past, but not from before this node's last change. So change something first.
    await store.write(f"barrier/{node.id}", [src, body["msg_id"]])
    return {"value": await store.read("counter", 0)}


node.run()
