#!/usr/bin/env python3
"""g-set: each node sends its whole set to all others, again and again, so a lost message does no harm."""

from node import Journal, Node

node = Node()
journal = Journal("elements.jsonl")
# Only the node that acknowledges an element saves it. The others get it again from there.
elements = set(journal.recovered)


@node.handler
async def add(src, body):
    journal.append(body["element"])
    elements.add(body["element"])


@node.handler
async def read(src, body):
    return {"value": sorted(elements)}


@node.every(500)
def spread():
    for peer in node.peers:
        node.send(peer, {"type": "merge", "elements": sorted(elements)})


@node.handler
async def merge(src, body):
    elements.update(body["elements"])


node.run()
