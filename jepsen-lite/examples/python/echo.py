#!/usr/bin/env python3
"""echo: the smallest node."""

from node import Node

node = Node()


@node.handler
async def echo(src, body):
    return {"echo": body["echo"]}


node.run()
