#!/usr/bin/env python3
"""unique-ids: a counter, with a prefix from lin-tso that no other node and no other start has."""

import itertools

from node import Node

node = Node()
counter = itertools.count()
prefix = None


@node.handler
async def generate(src, body):
    global prefix
    if prefix is None:
        prefix = (await node.call("lin-tso", {"type": "ts"}))["ts"]
    return {"id": f"{prefix}-{next(counter)}"}


node.run()
