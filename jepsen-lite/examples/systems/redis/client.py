"""Adds to a set at the primary that its own Sentinel names. Needs the package redis."""
import json
import sys

import redis
from redis.sentinel import MasterNotFoundError, Sentinel

sentinel = Sentinel([(sys.argv[1], int(sys.argv[2]))], socket_timeout=1)


def perform(request: dict) -> dict:
    with redis.Redis(*sentinel.discover_master("main"), socket_timeout=1) as primary:
        if request["type"] == "add":
            primary.sadd("set", request["element"])
            return {"type": "ok"}
        return {"type": "ok", "value": [int(element) for element in primary.smembers("set")]}


for line in sys.stdin:
    try:
        reply = perform(json.loads(line))
    except MasterNotFoundError as error:
        reply = {"type": "fail", "error": str(error)}
    except redis.RedisError as error:
        reply = {"type": "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
