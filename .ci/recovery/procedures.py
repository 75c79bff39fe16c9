"""The procedures that the tester's operator sequence lacks, on one cluster of processes with TLS, users and ten keyspaces."""

import copy
import os
import shutil
import signal
from pathlib import Path

from lab import KVUTL, Client, Cluster, Failure, encode, run, say, wait_for

NAMES = [f"k{number}" for number in range(10)]


class Procedures:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.client = Client(cluster, ["default", *NAMES])
        self.backup = cluster.file("daily.backup")
        self.in_backup: dict[str, set[str]] = {}

    def play(self, former_release: Path) -> None:
        self.set_up(former_release)
        for procedure in [self.upgrade, self.lose_a_disk, self.shrink,
                          self.back_up_and_restore, self.force_new_cluster, self.fill_the_disk]:
            procedure()
            self.client.check(procedure.__name__.replace("_", " "))

    def set_up(self, release: Path) -> None:
        self.cluster.start(self.cluster.members, release=release)
        for number, name in enumerate(NAMES):
            self.cluster.kvctl("keyspace", "add", name, f"--replicas={1 if number % 2 else 3}")
        for name in [*NAMES, "default"]:
            wait_for(f"{name} to serve", lambda: self.client.write(name))
            self.cluster.call(1, name, "/v3/auth/user/add", {"name": "root", "password": "secret"})
            self.cluster.call(1, name, "/v3/auth/user/grant", {"user": "root", "role": "root"})
            self.cluster.call(1, name, "/v3/auth/enable", {})
        self.client.check("the start")

    def upgrade(self) -> None:
        with self.client:
            for member in self.cluster.members:
                self.cluster.kvctl("member", "ok-to-stop", f"n{member}", "--restart", "--wait=5m", at=[1])
                self.cluster.stop([member], signal.SIGTERM)
                self.cluster.start([member])

    def rebuild_without_disk(self, member: int) -> None:
        former = self.cluster.id_of(member)
        self.cluster.lose([member])
        self.cluster.start([member], f"--rebuild-from-peers={former}")

    def lose_a_disk(self) -> None:
        self.save()
        self.cluster.kvctl("member", "ok-to-stop", "n2", "--restart", "--wait=5m")
        self.cluster.stop([2])
        only_there = [name for name, machines in self.placement().items() if machines == {2}]
        with self.client:
            self.rebuild_without_disk(2)
        self.restore_from_backup(only_there)
        self.wait_until_ready()

    def shrink(self) -> None:
        with self.client:
            for member in [5, 4]:
                self.cluster.kvctl("keyspace", "drain", f"n{member}", "--shrink")
                self.cluster.kvctl("member", "remove", self.cluster.id_of(member), at=[1])
                self.cluster.members.remove(member)
                self.cluster.lose([member])

    def back_up_and_restore(self) -> None:
        self.save()
        self.client.acknowledged = copy.deepcopy(self.in_backup)
        self.cluster.lose(self.cluster.members)
        for member in self.cluster.members:
            run(KVUTL, "snapshot", "restore", self.backup, *self.cluster.member_flags(member))
        self.cluster.start(self.cluster.members)
        self.backup = self.cluster.file("restored.backup")  # The new cluster may not replace the backup of the former one.

    def force_new_cluster(self) -> None:
        elsewhere = self.cut_the_power()
        self.cluster.start([1], "--force-new-cluster")
        self.restore_from_backup(elsewhere, "--replicas=1")

    def cut_the_power(self) -> list[str]:
        """Only the disk of n1 survives, with all that was acknowledged. Returns the keyspaces that it does not have."""
        self.save()
        self.client.check("the writes since the backup")
        self.cluster.lose([2, 3])  # First, because replicas move as long as there is a majority.
        elsewhere = [name for name, machines in self.placement().items() if 1 not in machines]
        self.cluster.stop([1])
        return elsewhere

    def fill_the_disk(self) -> None:
        """The neighbour has more data than there is free space, in the same files."""
        disk = self.cluster.file("disks")
        run("mount", "-o", f"remount,size={shutil.disk_usage(disk).used + (600 << 20)}", disk)
        refusals = number = 0
        while refusals < 30:
            number += 1
            try:
                self.cluster.put(1, "k1" if number % 3 == 0 else "k3", f"large/{number}", os.urandom(1_000_000))
                refusals = 0
            except Failure as refused:
                if "space exceeded" not in str(refused):
                    raise
                refusals += 1
                run("sleep", 0.3)
        full = shutil.disk_usage(disk).free >> 20
        deleted = self.cluster.call(1, "k1", "/v3/kv/deleterange", {"key": encode(b"large/"), "range_end": encode(b"large0")})
        self.cluster.kvctl("--keyspace=k1", "compaction", "--physical", deleted["header"]["revision"])
        say(f"the full disk had {full} MiB free, and has {shutil.disk_usage(disk).free >> 20} MiB after deleting {deleted['deleted']} MB")

    def save(self) -> None:
        self.in_backup = copy.deepcopy(self.client.acknowledged)
        with self.client:
            self.cluster.kvctl("snapshot", "save", "--all-keyspaces", self.backup)

    def restore_from_backup(self, names: list[str], *flags: str) -> None:
        """No disk that is left has their later writes."""
        for name in names:
            self.cluster.kvctl("keyspace", "restore", name, self.backup / f"{name}.db", f"--replace={name}", *flags)
            self.client.acknowledged[name] = set(self.in_backup[name])
        say(f"restored from the backup: {' '.join(names) or 'none'}")

    def placement(self) -> dict[str, set[int]]:
        """The members that have the data of each keyspace."""
        return {each["name"]: {int(replica["machine"][1:]) for replica in each["replicas"] if replica["state"] not in ["planned", "joining"]}
                for each in self.cluster.keyspaces()}

    def wait_until_ready(self) -> None:
        wait_for("all keyspaces to be ready", lambda: all(each["condition"] == "ready" for each in self.cluster.keyspaces()))
