"""The life of a StatefulSet from the chart, with TLS and users, while clients write. Started by `run life`.

Helm, the API server and the controllers are real, and kubelet.py runs the pods. No step calls kvctl member.
"""

import itertools
import random
import subprocess
import sys
import time
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1]))
import clients
from clients import encode
from kubelet import NAMESPACE, Kubelet, api, tls_of, volume_of

CHART = sys.argv[1]
PATIENCE_SECONDS = 400

kubelet = Kubelet()
root = tls_of("root")
began = time.monotonic()


def fail(message):
    for pod in kubelet.current().values():
        lines = (pod.directory / "log").read_text().splitlines()
        print(f"--- {pod.name}", *lines[-15:], sep="\n", file=sys.stderr)
    sys.exit(f"kubernetes: {message}")


def require(condition, message):
    if not condition:
        fail(message)


def run(command):
    result = subprocess.run(command.split(), capture_output=True, text=True)
    require(result.returncode == 0, f"{command}: {kubelet.failure or result.stderr}")


def wait_for(what, condition):
    try:
        return clients.wait_for(what, lambda: condition() or require(not kubelet.failure, kubelet.failure), PATIENCE_SECONDS)
    except clients.Failure as late:
        fail(late)


def step(text):
    print(f"kubernetes: after {time.monotonic() - began:.0f} s, {text}", flush=True)


# Clients


def call(path, body, pod=None):
    """The answer of one of the members that are ready, or None."""
    ready = [pod.name for pod in kubelet.current().values() if pod.is_ready]
    if not ready:
        return None
    host = f"{pod or random.choice(ready)}.kv-peers.{NAMESPACE}.svc.cluster.local"
    try:
        return clients.call(f"{host}:2379", f"/v3/{path}", body, root, seconds=5)
    except clients.NO_ANSWER:
        return None


class Writers:
    def __init__(self):
        self.acknowledged = []
        self.clusters = set()
        self.times = []
        self.numbers = itertools.count()
        self.stops = [clients.keep_writing(self._write, 0.1) for _ in range(2)]

    def _write(self):
        key = encode(f"/life/{next(self.numbers)}")
        if answer := call("kv/put", {"key": key, "value": key}):
            self.clusters.add(answer["header"]["cluster_id"])
            self.acknowledged.append(key)
            self.times.append(time.monotonic())

    def stop(self):
        for stop in self.stops:
            stop()


def require_keys(pod, keys):
    everything = {"key": encode("/life/"), "range_end": encode("/life0")}
    answer = wait_for(f"the keys of {pod}", lambda: call("kv/range", everything, pod))
    stored = {pair["key"] for pair in answer.get("kvs", []) if pair["value"] == pair["key"]}
    require(stored >= keys, f"{pod} lacks {len(keys - stored)} of {len(keys)} acknowledged writes")


# The cluster


def helm(values, options=""):
    run(f"helm upgrade --install kv {CHART} --reuse-values --timeout={PATIENCE_SECONDS}s --set {values} {options}")


def voters(size):
    """The ids by name, if the set is up to date and exactly its pods are the members, and all of them vote."""
    found = api("GET", f"/apis/apps/v1/namespaces/{NAMESPACE}/statefulsets/kv")
    status = found["status"]
    names = {f"kv-{ordinal}" for ordinal in range(size)}
    if status.get("observedGeneration") != found["metadata"]["generation"] or any(
            status.get(field) != size for field in ("updatedReplicas", "availableReplicas")):
        return None
    if not all(name in kubelet.current() and kubelet.current()[name].is_ready for name in names):
        return None
    members = (call("cluster/member/list", {"linearizable": True}) or {}).get("members", [])
    ids = {member.get("name"): member["ID"] for member in members if not member.get("isLearner")}
    return len(members) == size and ids.keys() == names and ids


def settle(size, kept=None, new=()):
    """Waits for the cluster and for more writes. The members in `kept` must have the same ids, except those in `new`."""
    ids = wait_for(f"{size} members", lambda: voters(size))
    for name, former in (kept or {}).items():
        require(name not in ids or (ids[name] != former) == (name in new), f"{name} had the id {former}, and has {ids.get(name)}")
    written = len(writers.acknowledged)
    wait_for("more writes", lambda: len(writers.acknowledged) > written + 10)
    keys = set(writers.acknowledged)
    for name in ids:
        require_keys(name, keys)
    require(len(writers.clusters) == 1, f"writes went to several clusters: {writers.clusters}")
    return ids


def successor_of(pod):
    return wait_for(f"another pod {pod.name}", lambda: (other := kubelet.current().get(pod.name)) is not pod and other)


def log_of(pod):
    return (pod.directory / "log").read_text()


for name in ("server", "peer", "backup"):
    run(f"kubectl create secret generic {name} --from-file=tls/{name}")
api("POST", f"/api/v1/namespaces/{NAMESPACE}/persistentvolumeclaims", {
    "metadata": {"name": "backups"}, "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})
SETTINGS = ("tls.serverSecret=server,tls.peerSecret=peer,tls.backupSecret=backup,backup.claimName=backups,backup.keep=1,"
            "flags.rebuild-delay=10s")

step("one member")
helm(f"replicas=1,{SETTINGS}")
for path, body in [("role/add", {"name": "root"}),
                   *[("user/add", {"name": user, "options": {"no_password": True}}) for user in ("root", "backup")],
                   *[("user/grant", {"user": user, "role": "root"}) for user in ("root", "backup")],
                   ("enable", {})]:
    wait_for(path, lambda: call(f"auth/{path}", body))
writers = Writers()
ids = settle(1)

step("1 -> 3, while the only member is cut off from the two new ones")
first = kubelet.current()["kv-0"]
run(f"ip -n {first.network} route add blackhole 10.77.1.0/24")
helm("replicas=3", "--no-hooks")
for name in ("kv-1", "kv-2"):
    pod = wait_for(name, lambda: kubelet.current().get(name))
    wait_for(f"{name} to wait", lambda: "no cluster found" in log_of(pod))
    require(pod.probe(pod.spec["containers"][0]["livenessProbe"]) and not pod.is_ready, f"{name} must be alive, but not ready")
run(f"ip -n {first.network} route delete blackhole 10.77.1.0/24")
ids = settle(3, ids)

step("3 -> 5")
pods = kubelet.current()
helm("replicas=5")
five = settle(5, ids)

step("5 -> 3, by the pods alone")
helm("replicas=3", "--no-hooks")
ids = settle(3, five)
require(all(kubelet.current()[name] is pods[name] for name in ids), "a new size has restarted pods")

step("a lost volume")
run("kubectl delete pvc data-kv-0 --wait=false")
run("kubectl delete pod kv-0 --wait=false")
successor = successor_of(pods["kv-0"])
ids = settle(3, ids, new=["kv-0"])
require("if its volume is not mounted yet" in log_of(successor), "kv-0 did not say that it waits for its volume")

step("a rolling update, with new addresses")
pods = kubelet.current()
helm("heap=400m")
ids = settle(3, ids)
require(all(kubelet.current()[name].address != pods[name].address for name in ids), "a pod has kept its address")

step("a node that never comes back")
lost = kubelet.current()["kv-1"]
lost.lose_node()
written = len(writers.acknowledged)
wait_for("writes without kv-1", lambda: len(writers.acknowledged) > written + 30)
# The volume was on that node. Kubernetes deletes the pod when the node is deleted.
run("kubectl delete pvc data-kv-1 --wait=false")
run("kubectl delete pod kv-1 --force --grace-period=0")
successor_of(lost)
ids = settle(3, ids, new=["kv-1"])

step("3 -> 5 with kubectl scale, over the old volumes")
run("kubectl scale statefulset kv --replicas=5")
ids = settle(5, five | ids, new=["kv-3", "kv-4"])

step("5 -> 3 after the two highest pods have lost their nodes")
for name in ("kv-3", "kv-4"):
    kubelet.current()[name].lose_node()
helm("replicas=3", "--force-conflicts")
run("kubectl delete pod kv-3 kv-4 --force --grace-period=0")
ids = settle(3, ids)

step("3 -> 0 -> 3: all addresses are new at once")
helm("replicas=0")
wait_for("no pods", lambda: not any(name in kubelet.current() for name in ids))
stopped = time.monotonic()
helm("replicas=3")
ids = settle(3, ids)

step("3 -> 1")
helm("replicas=1")
ids = settle(1, ids)
writers.stop()
keys = set(writers.acknowledged)
require_keys("kv-0", keys)

step("two backups, of which one is kept")
for job in ("kv-backup-1", "kv-backup-2"):
    run(f"kubectl create job {job} --from=cronjob/kv-backup")
    run(f"kubectl wait job {job} --for=condition=Complete --timeout={PATIENCE_SECONDS}s")
backups = [file.name for file in volume_of("backups").iterdir()]
require(len(backups) == 1 and backups[0].startswith("kv-backup-2"), f"the backups are {backups}")

step("all volumes are lost, and the backup is restored")
run("helm uninstall kv")
wait_for("no pod", lambda: "kv-0" not in kubelet.current())
run("kubectl delete pvc --selector=app.kubernetes.io/instance=kv")
helm(f"replicas=1,backup.restore={backups[0]},{SETTINGS}")
require_keys("kv-0", keys)
helm("backup.restore=,replicas=3")
for name in wait_for("3 members", lambda: voters(3)):
    require_keys(name, keys)

step("three founders with new volumes")
run("helm uninstall kv")
wait_for("no pods", lambda: not any(f"kv-{ordinal}" in kubelet.current() for ordinal in range(3)))
run("kubectl delete pvc --selector=app.kubernetes.io/instance=kv")
helm(f"replicas=3,{SETTINGS}")
wait_for("3 members", lambda: voters(3))

crashed = {pod.name: pod.exits for pod in kubelet.pods.values() if set(pod.exits) - {4} and not pod.is_lost}
require(not crashed, f"servers ended by themselves, with these exit codes: {crashed}")
pauses = [later - earlier for earlier, later in itertools.pairwise(writers.times) if not earlier < stopped < later]
step(f"all {len(keys)} acknowledged writes were kept; the longest time without one, except with 0 pods, was {max(pauses):.0f} s")
