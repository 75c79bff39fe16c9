"""Reads one request a line, and prints one answer for each. Everything else belongs on standard error."""
import base64
import http.client
import json
import sys


def call(path: str, **body: object) -> dict:
    server.request("POST", "/v3/" + path, json.dumps(body))
    response = server.getresponse()
    if response.status != 200:
        raise OSError(response.read().decode())
    return json.load(response)


def encode(number: int) -> str:
    return base64.b64encode(str(number).encode()).decode()


def perform(request: dict) -> dict:
    key = encode(request["key"])
    if request["type"] == "read":
        pairs = call("kv/range", key=key).get("kvs")
        return {"type": "ok", "value": int(base64.b64decode(pairs[0]["value"])) if pairs else None}
    if request["type"] == "write":
        call("kv/put", key=key, value=encode(request["value"]))
        return {"type": "ok"}
    answer = call("kv/txn", compare=[{"key": key, "target": "VALUE", "value": encode(request["from"])}],
                  success=[{"request_put": {"key": key, "value": encode(request["to"])}}])
    return {"type": "ok"} if answer.get("succeeded") else {"type": "fail", "error": "another value"}


server = http.client.HTTPConnection(sys.argv[1], int(sys.argv[2]), timeout=1.5)
if len(sys.argv) > 3:
    status = call("maintenance/status")
    sys.exit(sys.argv[3] == "leader" and status.get("leader") != status["header"]["member_id"])
for line in sys.stdin:
    try:
        reply = perform(json.loads(line))
    except (OSError, http.client.HTTPException) as error:
        server.close()  # fail promises that the request had no effect; if in doubt, say info
        reply = {"type": "fail" if isinstance(error, ConnectionRefusedError) else "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
