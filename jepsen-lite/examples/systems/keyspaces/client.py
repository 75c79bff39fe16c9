"""Spreads registers over three keyspaces."""
import http.client
import json
import sys
from base64 import b64decode, b64encode

KEYSPACES = ["default", "a", "b"]


def perform(request: dict) -> dict:
    encoded = {name: b64encode(str(value).encode()).decode() for name, value in request.items()}
    key, value = encoded["key"], encoded.get("value", encoded.get("to"))
    body = {"compare": [{"key": key, "target": "VALUE", "value": encoded["from"]}] if "from" in request else [],
            "success": [{"request_put": {"key": key, "value": value}} if value else {"request_range": {"key": key}}]}
    server.request("POST", "/v3/kv/txn", json.dumps(body), {"raftkv-keyspace": KEYSPACES[request["key"] % len(KEYSPACES)]})
    response = server.getresponse()
    if response.status != 200:
        raise OSError(response.read().decode())
    answer = json.load(response)
    if value:
        return {"type": "ok"} if answer.get("succeeded") else {"type": "fail", "error": "another value"}
    pairs = answer["responses"][0]["response_range"].get("kvs")
    return {"type": "ok", "value": int(b64decode(pairs[0]["value"])) if pairs else None}


server = http.client.HTTPConnection(sys.argv[1], int(sys.argv[2]), timeout=1.5)
for line in sys.stdin:
    try:
        reply = perform(json.loads(line))
    except (OSError, http.client.HTTPException) as error:
        server.close()
        reply = {"type": "fail" if isinstance(error, ConnectionRefusedError) else "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
