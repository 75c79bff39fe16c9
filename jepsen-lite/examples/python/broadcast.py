#!/usr/bin/env python3
"""broadcast: a node sends each message to its neighbours until they confirm it."""

from node import Journal, Node

node = Node()
journal = Journal("messages.jsonl")
messages = set(journal.recovered)
unconfirmed = {}  # For each neighbour, the messages that it may lack.


def learn(new_messages):
    for message in sorted(set(new_messages) - messages):
        journal.append(message)
        messages.add(message)
        for pending in unconfirmed.values():
            pending.add(message)


@node.handler
async def topology(src, body):
    # Confirmations are not saved, so after a restart every neighbour gets all messages again.
    for neighbour in body["topology"][node.id]:
        unconfirmed[neighbour] = set(messages)


@node.handler
async def broadcast(src, body):
    learn([body["message"]])


@node.handler
async def read(src, body):
    return {"messages": sorted(messages)}


@node.every(100)
def spread():
    for neighbour, pending in unconfirmed.items():
        if pending:
            node.send(neighbour, {"type": "gossip", "messages": sorted(pending)})


@node.handler
async def gossip(src, body):
    learn(body["messages"])
    node.send(src, {"type": "confirm", "messages": body["messages"]})


@node.handler
async def confirm(src, body):
    unconfirmed.get(src, set()).difference_update(body["messages"])


node.run()
