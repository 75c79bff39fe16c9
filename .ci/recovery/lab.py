"""Real servers on this machine's loopback, the commands of an operator, and a client that records acknowledged writes."""

import base64
import itertools
import json
import os
import shutil
import signal
import ssl
import subprocess
import sys
import time
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1]))
from clients import Failure, call, encode, keep_writing, wait_for

ROOT = Path(__file__).resolve().parents[2]
KVUTL = str(ROOT / "kv-server/bin/kvutl")
# Below the ports that Linux gives to outgoing connections, one of which could otherwise take the port of a stopped server.
FIRST_PORT = int(os.environ.get("PORT", "26100"))


def say(text: str) -> None:
    print(time.strftime("%H:%M:%S"), text, flush=True)


def run(*words: object, statuses: Iterable[int] = (0,)) -> str:
    done = subprocess.run([str(word) for word in words], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    if done.returncode not in statuses:
        raise Failure(f"{done.stdout.strip()} (exit code {done.returncode} of {' '.join(map(str, words))})")
    return done.stdout


class Cluster:
    """Members are numbered from 1. With TLS, the certificate of the operator and of the client names the user root."""

    def __init__(self, directory: Path, members: Iterable[int], has_tls: bool) -> None:
        self.directory = directory
        self.members = list(members)
        self.scheme = "https" if has_tls else "http"
        self.processes: dict[int, subprocess.Popen[bytes]] = {}
        self.tls: dict[str, ssl.SSLContext] = {}
        directory.mkdir(parents=True, exist_ok=True)
        if has_tls:
            self.sign_certificates()

    def sign_certificates(self) -> None:
        for name in ["ca", "server", "root", "stranger"]:
            signer = ["-CA", self.file("ca.crt"), "-CAkey", self.file("ca.key"), "-addext", "basicConstraints=CA:FALSE"]
            run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", 90,
                "-subj", f"/CN={name}", "-addext", "subjectAltName=IP:127.0.0.1", *([] if name == "ca" else signer),
                "-keyout", self.file(f"{name}.key"), "-out", self.file(f"{name}.crt"))
            self.tls[name] = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            self.tls[name].load_verify_locations(self.file("ca.crt"))
            self.tls[name].load_cert_chain(self.file(f"{name}.crt"), self.file(f"{name}.key"))

    def file(self, name: str) -> Path:
        return self.directory / name

    def data(self, member: int) -> Path:
        return self.file(f"disks/n{member}")

    def url(self, member: int) -> str:
        return f"{self.scheme}://127.0.0.1:{FIRST_PORT + member}"

    def peer_url(self, member: int) -> str:
        return f"{self.scheme}://127.0.0.1:{FIRST_PORT + 20 + member}"

    def member_flags(self, member: int) -> list[str]:
        """Those that a server has in common with the commands that write its data directory."""
        return [f"--name=n{member}", f"--data-dir={self.data(member)}", f"--initial-advertise-peer-urls={self.peer_url(member)}",
                "--initial-cluster=" + ",".join(f"n{each}={self.peer_url(each)}" for each in self.members)]

    def command(self, member: int, release: Path = ROOT) -> list[str]:
        words = [str(release / "kv-server/bin/kv-server"), *self.member_flags(member), f"--listen-peer-urls={self.peer_url(member)}",
                 f"--listen-client-urls={self.url(member)}", f"--advertise-client-urls={self.url(member)}"]
        for port in ["--", "--peer-"] if self.tls else []:
            words += [f"{port}cert-file={self.file('server.crt')}", f"{port}key-file={self.file('server.key')}",
                      f"{port}trusted-ca-file={self.file('ca.crt')}", f"{port}client-cert-auth"]
        return words

    def start(self, members: Iterable[int], *flags: str, release: Path = ROOT) -> None:
        """Returns when they are healthy."""
        starting = list(members)
        for member in starting:
            with self.file(f"n{member}.log").open("ab") as log:
                self.processes[member] = subprocess.Popen([*self.command(member, release), *flags], stdout=log, stderr=log)
        for member in starting:
            wait_for(f"n{member} to be healthy", lambda: self.has_ended(member) or self.call(member, "", "/health", None))
            if self.has_ended(member):
                raise Failure(f"n{member} has ended: {self.file(f'n{member}.log').read_text().splitlines()[-1]}")

    def has_ended(self, member: int) -> bool:
        return self.processes[member].poll() is not None

    def stop(self, members: Iterable[int], how: signal.Signals = signal.SIGKILL) -> None:
        stopping = [self.processes.pop(member) for member in list(members)]
        for process in stopping:
            process.send_signal(how)
        for process in stopping:
            process.wait()

    def lose(self, members: Iterable[int]) -> None:
        for member in list(members):
            self.stop({member} & self.processes.keys())
            shutil.rmtree(self.data(member))

    def kvctl(self, *words: object, at: Iterable[int] = (), statuses: Iterable[int] = (0,)) -> str:
        tls = [f"--cacert={self.file('ca.crt')}", f"--cert={self.file('root.crt')}", f"--key={self.file('root.key')}"]
        endpoints = ",".join(map(self.url, at or sorted(self.processes)))
        return run(ROOT / "kv-client/bin/kvctl", f"--endpoints={endpoints}", "--command-timeout=2m", *(tls if self.tls else []), *words,
                   statuses=statuses)

    def call(self, member: int, keyspace: str, path: str, request: object, user: str = "root") -> Any:
        return call(f"127.0.0.1:{FIRST_PORT + member}", path, request, self.tls.get(user), keyspace)

    def put(self, member: int, keyspace: str, key: str, value: bytes) -> None:
        self.call(member, keyspace, "/v3/kv/put", {"key": encode(key.encode()), "value": encode(value)})

    def keyspaces(self) -> list[Any]:
        said = self.kvctl("keyspace", "list", "-w", "json", statuses=(0, 1))  # Without a majority, it warns and fails.
        lists = [line for line in said.splitlines() if line.startswith("{")]
        if not lists:
            raise Failure(said)
        return list(json.loads(lists[0]).get("keyspaces", []))

    def id_of(self, member: int) -> str:
        return next(line.split(", ")[0] for line in self.kvctl("member", "list").splitlines() if f", n{member}, " in line)


class Client:
    """Writes to all keyspaces in turn while it is entered. Each value is its key."""

    def __init__(self, cluster: Cluster, keyspaces: list[str]) -> None:
        self.cluster = cluster
        self.acknowledged: dict[str, set[str]] = {name: set() for name in keyspaces}
        self.numbers = itertools.count()
        self.stop: Callable[[], None] = lambda: None

    def __enter__(self) -> None:
        names = itertools.cycle(self.acknowledged)
        self.stop = keep_writing(lambda: self.write(next(names)), 0.02)

    def __exit__(self, *failure: object) -> None:
        self.stop()

    def write(self, name: str) -> bool:
        number = next(self.numbers)
        running = list(self.cluster.processes) or [1]
        self.cluster.put(running[number % len(running)], name, f"w/{number}", f"w/{number}".encode())
        self.acknowledged[name].add(f"w/{number}")
        return True

    def check(self, after: str) -> None:
        """Every keyspace takes a write, has all acknowledged ones at every member, and still requires a user."""
        for name, keys in self.acknowledged.items():
            wait_for(f"a write to {name}", lambda: self.write(name))
            for member in self.cluster.processes:
                found: set[str] = set()
                wait_for(f"a read of {name}", lambda: self.read(member, name, found))
                if keys - found:
                    raise Failure(f"after {after}, {name} at n{member} lacks {len(keys - found)} of {len(keys)} acknowledged writes")
            try:
                self.cluster.call(min(self.cluster.processes), name, "/v3/kv/range", {"key": "dw=="}, "stranger")
            except Failure as refused:
                if "permission denied" not in str(refused):
                    raise
            else:
                raise Failure(f"after {after}, {name} is open to everyone")
        say(f"ok: {after}; {sum(map(len, self.acknowledged.values()))} acknowledged writes are there")

    def read(self, member: int, name: str, found: set[str]) -> bool:
        pairs = self.cluster.call(member, name, "/v3/kv/range", {"key": encode(b"w/"), "range_end": encode(b"w0")}).get("kvs", [])
        found.update(base64.b64decode(pair["key"]).decode() for pair in pairs if pair["key"] == pair["value"])
        return True
