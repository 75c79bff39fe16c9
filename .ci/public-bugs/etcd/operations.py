"""Maintains one member of etcd. Arguments: compact, defragment or lead; its address; its port."""
import http.client
import json
import sys
from typing import Any
from urllib.parse import urlsplit


def post(server: str, path: str, **body: object) -> dict[str, Any]:
    connection = http.client.HTTPConnection(server, timeout=5)
    connection.request("POST", f"/v3/{path}", json.dumps(body))
    response = connection.getresponse()
    if response.status != 200:
        sys.exit(response.read().decode())
    answer: dict[str, Any] = json.load(response)
    return answer


def main(operation: str, server: str) -> None:
    status = post(server, "maintenance/status")
    if operation == "compact":
        post(server, "kv/compaction", revision=status["header"]["revision"])
    elif operation == "defragment":
        post(server, "maintenance/defragment")
    else:
        leaders = [member for member in post(server, "cluster/member/list")["members"] if member["ID"] == status.get("leader")]
        if not leaders:
            sys.exit("no leader")
        post(urlsplit(leaders[0]["clientURLs"][0]).netloc, "maintenance/transfer-leadership", targetID=status["header"]["member_id"])


main(sys.argv[1], f"{sys.argv[2]}:{sys.argv[3]}")
