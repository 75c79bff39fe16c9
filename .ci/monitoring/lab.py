"""Three servers, their clients and a Prometheus on the loopback address."""

import http.client
import json
import os
import queue
import re
import socket
import subprocess
import sys
import threading
import time
import urllib.parse
import urllib.request
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
from clients import encode, wait_for

ROOT = Path(__file__).resolve().parents[2]
MONITORING = ROOT / "kv-server/distribution/helm/raft-kv/monitoring"
PORTS = int(os.environ.get("MONITORING_PORTS", 31500))
HOST = "127.0.0.1"
QUOTA = 600 << 20

# Both etcd's selector and ours match this name.
JOB = "etcd-raft-kv"

# All durations in the rules are divided by this, or the faults would take hours. Thresholds stay as they are.
SPEED = 20

HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def background(function, *arguments):
    threading.Thread(target=function, args=arguments, daemon=True).start()


class Link:
    """Forwards the connections to a server's peer port, and delays what is sent to it."""

    def __init__(self, port, target):
        self.delay = 0
        background(self._accept, socket.create_server((HOST, port)), target)

    def _accept(self, listener, target):
        while True:
            near, _ = listener.accept()
            try:
                far = socket.create_connection((HOST, target))
            except OSError:
                near.close()
                continue
            for source, sink, delay in (near, far, lambda: self.delay), (far, near, lambda: 0):
                sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                under_way = queue.Queue()
                background(self._read, source, under_way, delay)
                background(self._write, sink, under_way)

    @staticmethod
    def _read(source, under_way, delay):
        try:
            while data := source.recv(1 << 18):
                under_way.put((time.monotonic() + delay(), data))
        except OSError:
            pass
        under_way.put(None)

    @staticmethod
    def _write(sink, under_way):
        try:
            for due, data in iter(under_way.get, None):
                time.sleep(max(0, due - time.monotonic()))
                sink.sendall(data)
            sink.shutdown(socket.SHUT_RDWR)
        except OSError:
            pass
        sink.close()


class Server:
    def __init__(self, lab, number):
        self.lab = lab
        self.name = f"n{number}"
        self.port = PORTS + 4 * number
        self.address = f"{HOST}:{self.port}"
        self.peer_url = f"http://{HOST}:{self.port + 2}"
        self.link = Link(self.port + 2, self.port + 1)
        self.slow_disk = lab.work / f"{self.name}.slow"
        self.process = None

    def start(self):
        work = self.lab.work
        self.process = self.lab.spawn(
            self.name,
            ROOT / "kv-server/bin/kv-server",
            f"--name={self.name}",
            f"--data-dir={work / self.name}",
            f"--listen-client-urls=http://{self.address},https://{HOST}:{self.port + 3}",
            f"--cert-file={work}/server.crt",
            f"--key-file={work}/server.key",
            f"--listen-peer-urls=http://{HOST}:{self.port + 1}",
            f"--initial-advertise-peer-urls={self.peer_url}",
            "--initial-cluster=" + ",".join(f"{each.name}={each.peer_url}" for each in self.lab.servers),
            f"--quota-backend-bytes={QUOTA}",
            f"--audit-log-path={work / self.name}.audit",
            "--enable-fault-injection",
            LD_PRELOAD=str(work / "slow-disk.so"),
            SLOW_DISK=str(self.slow_disk),
        )

    def kill(self):
        self.process.kill()
        self.process.wait()

    def log(self):
        return (self.lab.work / f"{self.name}.log").read_text()

    def post(self, path, body=None):
        request = urllib.request.Request(f"http://{self.address}/{path}", json.dumps(body or {}).encode())
        with HTTP.open(request, timeout=120) as response:
            return response.read()

    def call(self, path, **body):
        return json.loads(self.post("v3/" + path, body))

    def answers(self):
        if self.process.poll() is not None:
            raise SystemExit(f"monitoring: {self.name} has ended: {self.log()[-1000:]}")
        return self.call("kv/range", key=encode("a"))

    def id(self):
        return self.call("maintenance/status")["header"]["member_id"]

    def is_leader(self):
        status = self.call("maintenance/status")
        return status.get("leader") == status["header"]["member_id"]


class Lab:
    def __init__(self, work):
        self.work = work
        self.processes = []
        self.servers = [Server(self, number) for number in (1, 2, 3)]
        self.mixin = json.loads((work / "mixin.json").read_text())

    def spawn(self, name, *command, **environment):
        with open(self.work / f"{name}.log", "a") as log:
            process = subprocess.Popen(command, stdout=log, stderr=log, env=os.environ | environment)
        self.processes.append(process)
        return process

    def close(self):
        for process in self.processes:
            process.kill()
            process.wait()

    def start_servers(self):
        subprocess.run(
            "openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=test -keyout server.key -out server.crt".split(),
            cwd=self.work, check=True, capture_output=True)
        for server in self.servers:
            server.start()
        self.wait_for_servers()

    def wait_for_servers(self):
        for server in self.servers:
            wait_for(f"{server.name} to answer", server.answers, 600)

    def leader(self):
        return wait_for("a leader", lambda: next(filter(Server.is_leader, self.servers), None))

    def followers(self):
        leader = self.leader()
        return [server for server in self.servers if server is not leader]

    def load(self, server, pause, stop):
        """Writes and reads with JSON until the event is set."""
        key = encode(f"load/{server.name}")
        while not stop.wait(pause):
            try:
                server.call("kv/put", key=key, value=encode("x" * 100))
                server.call("kv/range", key=key)
            except (OSError, http.client.HTTPException):
                pass  # the servers count their failures

    def open_streams(self):
        """A watch and a lease with gRPC."""
        lease = self.servers[0].call("lease/grant", TTL=600)["ID"]
        kvctl = ROOT / "kv-client/bin/kvctl", f"--endpoints={self.servers[0].address}"
        return [
            self.spawn("watch", *kvctl, "watch", "--prefix", "load/"),
            self.spawn("lease", *kvctl, "lease", "keep-alive", f"{int(lease):x}"),
        ]

    def start_prometheus(self):
        (self.work / "etcd.yaml").write_text(faster(json.dumps(self.mixin["alerts"])))
        (self.work / "ours.yaml").write_text(faster((MONITORING / "rules.yaml").read_text()))
        (self.work / "prometheus.yaml").write_text(json.dumps({
            "global": {"scrape_interval": "1500ms", "evaluation_interval": "1500ms"},
            "rule_files": ["etcd.yaml", "ours.yaml"],
            "scrape_configs": [{"job_name": JOB, "static_configs": [{"targets": [s.address for s in self.servers]}]}],
        }))
        self.spawn(
            "prometheus", "prometheus", f"--config.file={self.work}/prometheus.yaml",
            f"--storage.tsdb.path={self.work}/prometheus", f"--web.listen-address={HOST}:{PORTS}")
        wait_for("three targets", lambda: len(self.query("up == 1")) == 3)

    def ask(self, path, **parameters):
        with HTTP.open(f"http://{HOST}:{PORTS}/api/v1/{path}?{urllib.parse.urlencode(parameters)}", timeout=60) as response:
            return json.load(response)["data"]

    def query(self, expression):
        return self.ask("query", query=expression)["result"]


def faster(rules):
    """Divides the windows, the waiting times and the horizon of etcd's prediction by SPEED."""

    def divide(duration):
        return f"{int(duration[1]) * {'s': 1, 'm': 60, 'h': 3600, 'd': 86400}[duration[2]] * 1000 // SPEED}ms"

    places = r'\[\d+[smhd](:\d+[smhd])?\]|\bfor"?: "?\d+[smhd]'
    divided = re.sub(places, lambda place: re.sub(r"(\d+)([smhd])", divide, place[0]), rules)
    return re.sub(r"(?<=\], )(4\*60\*60|86400)\)", rf"\1/{SPEED})", divided)
