"""Adds to a set. Needs the package redis."""
import json
import sys

import redis

server = redis.Redis(sys.argv[1], socket_timeout=1)
for line in sys.stdin:
    request = json.loads(line)
    try:
        if request["type"] == "add":
            server.sadd("set", request["element"])
            reply = {"type": "ok"}
        else:
            reply = {"type": "ok", "value": [int(element) for element in server.smembers("set")]}
    except redis.RedisError as error:
        reply = {"type": "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
