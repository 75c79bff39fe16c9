#!/usr/bin/env python3
"""txn-rw-register, strictly serializable: all registers are one value in lin-kv, replaced by compare-and-swap."""

from node import TXN_CONFLICT, Error, Node, Store

node = Node()
store = Store(node, "lin-kv")


@node.handler
async def txn(src, body):
    before = await store.read("registers", {})
    after = dict(before)
    result = []
    for kind, key, value in body["txn"]:
        # The keys of a JSON object are strings.
        if kind == "w":
            after[str(key)] = value
        result.append([kind, key, after.get(str(key))])
    # A transaction that only reads takes effect at the read above.
    if after != before and not await store.cas("registers", before, after):
        raise Error(TXN_CONFLICT, "another transaction committed first")
    return {"txn": result}


node.run()
