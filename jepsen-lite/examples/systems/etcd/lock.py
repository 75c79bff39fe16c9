"""The lock is a key with a lease, and its fencing token is the revision at which that key was created."""
import base64
import http.client
import json
import sys

LOCK, DATA = (base64.b64encode(name).decode() for name in [b"lock", b"data"])
server = http.client.HTTPConnection(sys.argv[1], int(sys.argv[2]), timeout=1.5)
is_fenced = sys.argv[3] == "on"


def call(path: str, **body: object) -> dict:
    server.request("POST", "/v3/" + path, json.dumps(body))
    response = server.getresponse()
    if response.status != 200:
        raise OSError(response.read().decode())
    return json.load(response)


def held_with(token: int) -> list[dict]:
    return [{"key": LOCK, "target": "CREATE", "create_revision": token}]


def acquire() -> dict:
    if "kvs" not in call("kv/range", key=LOCK):
        put = {"key": LOCK, "lease": call("lease/grant", TTL=2)["ID"]}
        answer = call("kv/txn", compare=held_with(0), success=[{"request_put": put}])
        if answer.get("succeeded"):
            return {"type": "ok", "token": int(answer["header"]["revision"])}
    return {"type": "fail", "error": "the lock is taken"}


def write(token: int) -> dict:
    put = {"key": DATA, "value": base64.b64encode(b"%d" % token).decode(), "prev_kv": True}
    answer = call("kv/txn", compare=held_with(token) if is_fenced else [], success=[{"request_put": put}])
    if not answer.get("succeeded"):
        return {"type": "fail", "error": "the lock is lost"}
    previous = answer["responses"][0]["response_put"].get("prev_kv")
    return {"type": "ok", "previous": previous and int(base64.b64decode(previous["value"]))}


def perform(request: dict) -> dict:
    if request["type"] == "acquire":
        return acquire()
    if request["type"] == "write":
        return write(request["token"])
    if request["type"] == "release":
        call("kv/txn", compare=held_with(request["token"]), success=[{"request_delete_range": {"key": LOCK}}])
    else:
        call("kv/range", key=DATA)
    return {"type": "ok"}


for line in sys.stdin:
    try:
        reply = perform(json.loads(line))
    except (OSError, http.client.HTTPException) as error:
        server.close()
        reply = {"type": "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
