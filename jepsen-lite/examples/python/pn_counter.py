#!/usr/bin/env python3
"""pn-counter: each node adds up its own deltas, and keeps telling the others its sum."""

from node import Journal, Node

node = Node()
journal = Journal("deltas.jsonl")
deltas = list(journal.recovered)
shares = {}  # For each peer, the number of its deltas and their sum.


@node.handler
async def add(src, body):
    journal.append(body["delta"])
    deltas.append(body["delta"])


@node.handler
async def read(src, body):
    return {"value": sum(deltas) + sum(total for _, total in shares.values())}


@node.every(500)
def spread():
    for peer in node.peers:
        node.send(peer, {"type": "share", "count": len(deltas), "total": sum(deltas)})


@node.handler
async def share(src, body):
    # Messages overtake each other, and a sum can fall, so only the count shows which sum is newer.
    shares[src] = max(shares.get(src, (0, 0)), (body["count"], body["total"]))


node.run()
