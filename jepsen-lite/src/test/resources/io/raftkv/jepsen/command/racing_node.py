"""Generates ids in a thread for each request, without a lock. No thread sleeps between reading and writing the counter."""

import json
import sys
import threading
import time

counter = 0
printing = threading.Lock()


def handle(message):
    global counter
    body = message["body"]
    mine, end = counter + 1, time.monotonic() + 0.03
    while time.monotonic() < end:
        pass
    counter = mine
    answer = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], "id": mine}
    with printing:
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": answer}), flush=True)


for line in sys.stdin:
    threading.Thread(target=handle, args=(json.loads(line),)).start()
