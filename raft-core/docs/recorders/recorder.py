"""Records the steps of your own Raft, in the format of raft-core/docs/recordings.md."""

import json
import time
from collections.abc import Iterable
from typing import Any

Fields = dict[str, Any]


def message(kind: str, end: str, peer: str | int, body: Any) -> Fields:
    """Describes a request or a reply, which is a dict or an object. end is "to" or "from"."""
    return {"type": kind, end: peer, **(body if isinstance(body, dict) else vars(body))}


def record(path: str, server: Any, received: Fields | None = None, sent: Iterable[Fields] = ()) -> None:
    """Appends one step to a file. Call it while you hold the server's lock."""
    step = {
        "server": server.name,
        "term": server.current_term,
        "role": server.role,
        "log": server.log,
        "commitIndex": server.commit_index,
        "votedFor": server.voted_for,
        "now": time.time_ns(),
        "received": received,
        "sent": list(sent),
    }
    with open(path, "ab", buffering=0) as file:
        file.write(json.dumps(step, default=vars).encode() + b"\n")
