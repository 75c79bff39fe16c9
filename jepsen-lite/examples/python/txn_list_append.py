#!/usr/bin/env python3
"""txn-list-append, strictly serializable: a log of transactions in lin-kv, which every node applies in order.

A transaction takes the first free position in the log, so it is ordered after all transactions that have finished.
One that only reads needs no position: it is enough that the node has applied the log up to a free one.
"""

from node import Node, Store

node = Node()
store = Store(node, "lin-kv")
lists = {}
applied = 0
results = {}  # Of this node's waiting transactions, by their ids; None until the transaction is applied.


def execute(operations):
    result = []
    for kind, key, value in operations:
        if kind == "append":
            lists[key] = lists.get(key, []) + [value]
        result.append([kind, key, lists.get(key) if kind == "r" else value])
    return result


def apply(position, entry):
    global applied
    # Another handler of this node may have applied the entry while this one was waiting.
    if position == applied:
        applied += 1
        result = execute(entry["txn"])
        if entry["id"] in results:
            results[entry["id"]] = result


@node.handler
async def txn(src, body):
    entry = {"id": f"{src}/{body['msg_id']}", "txn": body["txn"]}
    results[entry["id"]] = None
    while results[entry["id"]] is None:
        # Reading first lets a node that is behind, as after a restart, catch up faster than the others extend the log.
        position = applied
        if taken := await store.read(f"log/{position}"):
            apply(position, taken)
        elif all(kind == "r" for kind, _, _ in body["txn"]):
            results[entry["id"]] = execute(body["txn"])
        elif await store.create(f"log/{position}", entry):
            apply(position, entry)
    return {"txn": results.pop(entry["id"])}


node.run()
