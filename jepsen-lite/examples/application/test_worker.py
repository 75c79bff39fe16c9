"""The same worker on etcd's JSON API. FENCING=off makes the test fail."""
import base64
import contextlib
import http.client
import json
import os
import threading
import time


def encode(text):
    return base64.b64encode(text.encode()).decode()


class Worker:
    def __init__(self, endpoints):
        self.address = endpoints.split(",")[0].removeprefix("http://")

    def call(self, path, **body):
        with contextlib.closing(http.client.HTTPConnection(self.address, timeout=60)) as server:
            server.request("POST", "/v3/" + path, json.dumps(body))
            response = server.getresponse()
            if response.status != 200:
                raise OSError(response.read().decode())
            return json.load(response)

    def lock(self):
        lease = self.call("lease/grant", TTL=3)["ID"]
        threading.Thread(target=self.renew, args=[lease], daemon=True).start()
        self.key = self.call("lock/lock", name=encode("lock"), lease=lease)["key"]

    def renew(self, lease):
        with contextlib.suppress(OSError, http.client.HTTPException):
            while True:
                self.call("lease/keepalive", ID=lease)
                time.sleep(0.5)

    def publish(self, result):
        has_lock = [{"key": self.key, "target": "VERSION", "result": "GREATER", "version": 0}]
        put = {"request_put": {"key": encode("result"), "value": encode(result)}}
        self.call("kv/txn", compare=[] if os.getenv("FENCING") == "off" else has_lock, success=[put])

    def result(self):
        return base64.b64decode(self.call("kv/range", key=encode("result"))["kvs"][0]["value"]).decode()


def test_former_holder_of_the_lock_cannot_publish(cluster):
    a, b = Worker(cluster("endpoints A")), Worker(cluster("endpoints B"))
    a.lock()
    cluster("isolate A")
    b.lock()
    b.publish("B")
    cluster("heal")
    a.publish("A")

    assert b.result() == "B"
