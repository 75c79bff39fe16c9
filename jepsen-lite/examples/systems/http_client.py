"""The client of the two small services, which take a command such as "cas 3 1 2" in the body of a POST."""
import http.client
import json
import sys


def post(command: str) -> tuple[int, str]:
    server.request("POST", "/", command)
    response = server.getresponse()
    return response.status, response.read().decode()


def perform(request: dict) -> dict:
    status, text = post(" ".join(str(request[name]) for name in ("type", "key", "value", "from", "to") if name in request))
    if status == 200:
        return {"type": "ok", "value": int(text) if text else None}
    return {"type": "fail" if status == 409 else "info", "error": text}


server = http.client.HTTPConnection(sys.argv[1], int(sys.argv[2]), timeout=1.5)
if len(sys.argv) > 3:
    sys.exit(post(sys.argv[3])[0] != 200)
for line in sys.stdin:
    try:
        reply = perform(json.loads(line))
    except (OSError, http.client.HTTPException) as error:
        server.close()
        reply = {"type": "fail" if isinstance(error, ConnectionRefusedError) else "info", "error": str(error)}
    print(json.dumps(reply), flush=True)
