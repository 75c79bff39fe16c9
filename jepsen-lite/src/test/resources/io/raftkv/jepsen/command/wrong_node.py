"""A node for every workload. It is correct on its own, unless its second argument names a mistake.

It takes its time from the tester, so a run is quick and always the same.
"""

import json
import sys

WORKLOAD, MISTAKE = sys.argv[1:3]
requests = 0
elements, values, logs, committed, total = [], {}, {}, {}, 0
others, clients = [], []


class Refused(Exception):
    pass


def wrong(name, every=7):
    return MISTAKE == name and requests % every == 0


def refuses_to_confirm(client):
    """The client of the final reads comes after the five that work. It gets one answer."""
    clients.append(client)
    return MISTAKE == "refuses-to-confirm" and int(client[1:]) > 5 and clients.count(client) > 1


def hangs(body, node):
    steps = body.get("txn", [])
    writes = body["type"] in ("add", "broadcast", "send", "write", "cas") or any(step[0] != "r" for step in steps)
    return (MISTAKE == "stops-writing" and writes and requests > 100) or (MISTAKE == "only-n1" and node != "n1")


def send(src, dest, body):
    print(json.dumps({"src": src, "dest": dest, "body": body}), flush=True)


def add(element, node):
    if not wrong("loses"):
        elements.append(element)
    for other in others:
        send(node, other, {"type": "copy", "element": element})


def register(body):
    key, kind = body["key"], body["type"]
    if kind != "write" and (key not in values or wrong(kind + "-says-missing")):
        raise Refused(20)
    if kind == "write" and key in values and wrong("write-says-missing"):
        raise Refused(20)
    if kind == "read":
        return {"value": values[key][0 if wrong("stale") else -1]}
    if kind == "cas" and (wrong("says-different", 1) or (values[key][-1] != body["from"] and not wrong("ignores-from", 1))):
        raise Refused(22)
    if kind == "cas" and wrong("refuses-matching-cas", 1):
        raise Refused(11)
    values.setdefault(key, []).append(body["value" if kind == "write" else "to"])
    return {}


def transaction(steps, node):
    if wrong("aborts", 4):
        raise Refused(30)
    before = dict(values)
    for step in steps:
        kind, key, value = step
        if kind == "r":
            step[2] = (before if wrong("misses-own-write", 1) else values).get(key)
            if step[2] and wrong("invents"):
                step[2] = step[2] + [-1] if isinstance(step[2], list) else -1
        elif not wrong("loses"):
            values[key] = value if kind == "w" else values.get(key, []) + [value]
            for other in others if MISTAKE == "sends-each-write" else []:
                send(node, other, {"type": "overwrite", "key": key, "value": value})
    return {"txn": steps}


def append(log, message):
    if wrong("stores-twice"):
        log[len(log)] = message
    offset = len(log)
    log[offset] = message
    return {"offset": offset - 1 if offset and wrong("reuses-offset") else offset}


def poll(key, first):
    entries = [[offset, message] for offset, message in logs.get(key, {}).items() if offset >= first]
    if wrong("skips"):
        return entries[1:]
    if wrong("reorders"):
        return entries[::-1]
    if wrong("invents"):
        return entries + [[10**6, -1]]
    return [entry for entry in entries if entry[0] < 2] if wrong("loses", 1) else entries


def serve(body, node):
    global total
    kind = body["type"]
    if kind == "echo":
        return {"echo": body["echo"][:-1] if wrong("changes") else body["echo"]}
    if kind == "generate":
        return {"id": requests - 1 if wrong("repeats") else requests}
    if kind == "txn":
        return transaction(body["txn"], node)
    if kind == "send":
        return append(logs.setdefault(body["key"], {}), body["msg"])
    if kind == "poll":
        return {"msgs": {key: poll(key, first) for key, first in body["offsets"].items()}}
    if kind == "commit_offsets":
        committed.update({} if wrong("forgets-commits", 1) else body["offsets"])
    elif kind == "list_committed_offsets":
        more = 1000 if wrong("lists-too-much") else 0
        return {"offsets": {key: committed[key] + more for key in body["keys"] if key in committed}}
    elif WORKLOAD == "lin-kv":
        return register(body)
    elif "delta" in body:
        total += body["delta"] * (0 if wrong("loses") else 2 if wrong("counts-twice") else 1)
    elif WORKLOAD.endswith("counter"):
        return {"value": total + (1 if MISTAKE == "is-rarely-right" and requests % 4 else 0)}
    elif kind == "read":
        return {"messages" if WORKLOAD == "broadcast" else "value": elements + ([-1] if wrong("invents") else [])}
    else:
        add(body.get("message", body.get("element")), node)
    return {}


for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    answer = {"type": body["type"] + "_ok", "in_reply_to": body.get("msg_id")}
    if body["type"] == "copy":
        elements.append(body["element"])
        continue
    if body["type"] == "overwrite":
        values[body["key"]] = body["value"]
        continue
    if body["type"] == "init":
        others = [node for node in body["node_ids"] if node != body["node_id"]]
        answer["tick_ms"] = 1000
    elif body["type"] not in ("tick", "topology"):
        requests += 1
        if hangs(body, message["dest"]):
            continue
        try:
            if MISTAKE == "refuses-" + body["type"] or refuses_to_confirm(message["src"]):
                raise Refused(11)
            answer.update(serve(body, message["dest"]))
            if wrong("denies-effect") and requests < 300:
                raise Refused(11)
        except Refused as refusal:
            answer.update(type="error", code=refusal.args[0])
    send(message["dest"], message["src"], answer)
