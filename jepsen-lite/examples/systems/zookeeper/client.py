"""Keeps each register in a znode, which is empty until the first write. Needs the package kazoo."""
import json
import socket
import sys

host, port, mode = sys.argv[1:]
if mode == "status":
    with socket.create_connection((host, int(port)), timeout=2) as connection:
        connection.sendall(b"srvr")
        print(connection.makefile().read())
    sys.exit()

from kazoo.client import KazooClient  # noqa: E402
from kazoo.exceptions import BadVersionError, KazooException  # noqa: E402


def perform(request: dict) -> dict:
    path = f"/{request['key']}"
    zookeeper.ensure_path(path)
    if request["type"] == "write":
        zookeeper.set(path, str(request["value"]).encode())
        return {"type": "ok"}
    data, stat = zookeeper.get(path)
    value = int(data) if data else None
    if request["type"] == "read":
        if mode == "confirmed-reads":
            zookeeper.set(path, data, version=stat.version)
        return {"type": "ok", "value": value}
    if value != request["from"]:
        return {"type": "fail", "error": "another value"}
    zookeeper.set(path, str(request["to"]).encode(), version=stat.version)
    return {"type": "ok"}


zookeeper = KazooClient(f"{host}:{port}")
zookeeper.start(timeout=60)
for line in sys.stdin:
    try:
        reply = perform(json.loads(line))
    except BadVersionError:
        reply = {"type": "fail", "error": "changed meanwhile"}
    except KazooException as error:
        reply = {"type": "info", "error": repr(error)}
    print(json.dumps(reply), flush=True)
