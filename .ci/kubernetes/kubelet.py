"""Plays the scheduler, the kubelet and the DNS of a Kubernetes cluster for one namespace.

Each pod gets a network namespace with a new address. Its containers run in the files of the real image, read-only and
as the user in their spec, with their commands, variables, volumes, probes and preStop hooks. Not played: resources,
network policies, and the addresses of services, whose names lead to the pods directly.
"""

import base64
import http.client
import itertools
import json
import os
import re
import shlex
import ssl
import subprocess
import threading
import time
import traceback
from pathlib import Path

API = ("10.77.0.1", 30443)
NAMESPACE = "shop"
CORE = f"/api/v1/namespaces/{NAMESPACE}"
IMAGE = Path("image").resolve()
HOSTS = Path("hosts").resolve()

_manifest = json.loads(Path("layout/manifest.json").read_text())[0]
_image_variables = json.loads(Path("layout", _manifest["Config"]).read_text())["config"]["Env"]


def tls_of(name):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.load_verify_locations(f"tls/{name}/ca.crt")
    context.load_cert_chain(f"tls/{name}/tls.crt", f"tls/{name}/tls.key")
    return context


_admin = tls_of("admin")


def api(method, path, body=None):
    """The answer of the API server, or None if the object is gone or is another one by now."""
    connection = http.client.HTTPSConnection(*API, context=_admin, timeout=120)
    try:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        connection.request(method, path, body and json.dumps(body), {"Content-Type": kind})
        response = connection.getresponse()
        answer = json.load(response)
    finally:
        connection.close()
    if response.status in (404, 409):
        return None
    if response.status >= 300:
        raise RuntimeError(f"{method} {path}: {answer['message']}")
    return answer


def ip(*commands):
    for command in commands:
        subprocess.run(["ip", *command.split()], check=True)


def volume_of(claim):
    """The directory of a claim. A new claim with the same name gets an empty one."""
    found = api("GET", f"{CORE}/persistentvolumeclaims/{claim}")
    if not found or "deletionTimestamp" in found["metadata"]:
        return None
    return Path("volumes", found["metadata"]["uid"]).resolve()


class Pod:
    def __init__(self, resource, number):
        self.resource = resource
        self.spec = resource["spec"]
        self.name, self.uid = resource["metadata"]["name"], resource["metadata"]["uid"]
        self.path = f"{CORE}/pods/{self.name}"
        self.network = f"pod{number}"
        self.address = f"10.77.{1 + number // 250}.{1 + number % 250}"
        self.directory = Path("pods", f"{number:03}-{self.name}").resolve()
        self.directory.mkdir(parents=True)
        self.log = open(self.directory / "log", "ab", buffering=0)
        self.volumes = {}
        self.variables = {}
        self.process = None
        self.is_running = self.is_ready = self.is_lost = False
        self.exits = []

    def lose_node(self):
        """From now on, nothing is heard of this pod, not even that its connections are closed."""
        self.is_lost = True
        ip(f"link set {self.network} down")
        self.process.kill()
        self._report("Running", False)

    def run(self):
        while not self._schedule():
            if self._is_deleted():
                return
            time.sleep(0.5)
        name = self.network
        ip(f"netns add {name}", f"link add {name} type veth peer eth0 netns {name}", f"link set {name} master pods up",
           f"-n {name} address add {self.address}/16 dev eth0", f"-n {name} link set eth0 up", f"-n {name} link set lo up")
        self.is_running = True
        [container] = self.spec["containers"]
        succeeded = all(self._start(init).wait() == 0 for init in self.spec.get("initContainers", []))
        if self.spec["restartPolicy"] == "Never" or not succeeded:
            succeeded = succeeded and self._start(container).wait() == 0
            self._report("Succeeded" if succeeded else "Failed", False)
            while not self._is_deleted():
                time.sleep(0.5)
        else:
            self._serve(container)
        if not self.is_lost:
            self.is_running = False
            ip(f"link delete {name}", f"netns delete {name}")
            api("DELETE", self.path, {"gracePeriodSeconds": 0, "preconditions": {"uid": self.uid}})

    def _is_deleted(self):
        return self.resource is None or "deletionTimestamp" in self.resource["metadata"]

    def _schedule(self):
        for volume in self.spec["volumes"]:
            directory = self.directory / volume["name"]
            files = {}
            if "persistentVolumeClaim" in volume:
                directory = volume_of(volume["persistentVolumeClaim"]["claimName"])
                if not directory:
                    return False
            elif "secret" in volume:
                secret = api("GET", f"{CORE}/secrets/{volume['secret']['secretName']}")
                files = {name: base64.b64decode(data).decode() for name, data in secret["data"].items()}
            else:
                token = api("POST", f"{CORE}/serviceaccounts/{self.spec['serviceAccountName']}/token", {"spec": {}})
                files = {"token": token["status"]["token"], "namespace": NAMESPACE, "ca.crt": Path("tls/api/ca.crt").read_text()}
            directory.mkdir(parents=True, exist_ok=True)
            os.chown(directory, 0, self.spec["securityContext"]["fsGroup"])
            directory.chmod(0o2770)
            for name, text in files.items():
                (directory / name).write_text(text)
                (directory / name).chmod(0o644)
            self.volumes[volume["name"]] = directory
        return api("POST", f"{self.path}/binding", {"metadata": {"name": self.name, "uid": self.uid}, "target": {"name": "node"}})

    def _variables(self, container):
        variables = dict(variable.split("=", 1) for variable in _image_variables)
        variables.update(KUBERNETES_SERVICE_HOST=API[0], KUBERNETES_SERVICE_PORT=str(API[1]))
        for variable in container.get("env", []):
            match variable:
                case {"value": value}:
                    pass
                case {"valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}:
                    value = self.name
                case {"valueFrom": {"configMapKeyRef": {"name": name, "key": key}}}:
                    value = api("GET", f"{CORE}/configmaps/{name}")["data"][key]
                case _:
                    raise NotImplementedError(variable)
            variables[variable["name"]] = value
        return variables

    def _start(self, container, hook=None):
        """Starts the container, or a hook with the same files. Kubernetes does not expand variables in hooks."""
        if not hook:
            self.variables = self._variables(container)
        variables = self.variables
        command = hook or [re.sub(r"\$\((\w+)\)", lambda name: variables.get(name[1], name[0]), word)
                           for word in container["command"] + container.get("args", [])]
        steps = [["mount", "--bind", "-o", "ro", IMAGE, IMAGE], ["mount", "--bind", HOSTS, IMAGE / "etc/hosts"],
                 ["mount", "--bind", "/proc", IMAGE / "proc"], ["mount", "--rbind", "/dev", IMAGE / "dev"]]
        for mount in container.get("volumeMounts", []):
            target = IMAGE / mount["mountPath"].lstrip("/")
            target.mkdir(parents=True, exist_ok=True)
            steps.append(["mount", "--bind", "-o", "ro" if mount.get("readOnly") else "rw", self.volumes[mount["name"]], target])
        user = "{runAsUser}:{runAsGroup}".format(**self.spec["securityContext"])
        steps.append(["exec", "env", "-i", *map("=".join, variables.items()), "/usr/sbin/chroot", f"--userspec={user}", IMAGE, *command])
        script = " && ".join(shlex.join(map(str, step)) for step in steps)
        return subprocess.Popen(["nsenter", f"--net=/run/netns/{self.network}", "unshare", "--mount", "sh", "-c", script],
                                stdout=self.log, stderr=self.log)

    def _serve(self, container):
        self.process = self._start(container)
        self._report("Running", False)
        while not self._is_deleted() and not self.is_lost:
            if self.process.poll() is not None:
                self.exits.append(self.process.returncode)
                self._report("Running", False)
                time.sleep(2)
                if not self._is_deleted() and not self.is_lost:
                    self.process = self._start(container)
            elif self.probe(container["readinessProbe"]) != self.is_ready and not self.is_lost:
                self._report("Running", not self.is_ready)
            time.sleep(0.5)
        self.is_ready = False
        if self.process.poll() is None and not self.is_lost:
            self._stop(container)

    def _stop(self, container):
        deadline = time.monotonic() + self.spec["terminationGracePeriodSeconds"]
        hook = self._start(container, container["lifecycle"]["preStop"]["exec"]["command"])
        # A hook ends with its container.
        while hook.poll() is None and self.process.poll() is None and time.monotonic() < deadline:
            time.sleep(0.05)
        hook.kill()
        hook.wait()
        self.process.terminate()
        try:
            self.process.wait(max(2, deadline - time.monotonic()))
        except subprocess.TimeoutExpired:
            self.process.kill()

    def probe(self, probe):
        [port] = [port["containerPort"] for port in self.spec["containers"][0]["ports"] if port["name"] == probe["httpGet"]["port"]]
        connection = http.client.HTTPConnection(self.address, port, timeout=probe["timeoutSeconds"])
        try:
            connection.request("GET", probe["httpGet"]["path"])
            return connection.getresponse().status == 200
        except (OSError, http.client.HTTPException):
            return False
        finally:
            connection.close()

    def _report(self, phase, is_ready):
        self.is_ready = is_ready
        now = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        ready = {"type": "Ready", "status": str(is_ready), "lastTransitionTime": now}
        if not self._is_deleted():
            api("PATCH", f"{self.path}/status", {"status": {"phase": phase, "podIP": self.address, "conditions": [ready]}})


class Kubelet:
    def __init__(self):
        self.pods = {}
        self.failure = None
        self._numbers = itertools.count()
        HOSTS.touch()
        HOSTS.chmod(0o644)
        (IMAGE / "etc/hosts").touch()
        os.makedirs("/run/netns", exist_ok=True)
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run/netns"], check=True)
        subprocess.run(["mount", "--bind", HOSTS, "/etc/hosts"], check=True)
        self._spawn(self._watch)

    def current(self):
        """The pods that exist, by name."""
        return {pod.name: pod for pod in list(self.pods.values()) if pod.resource}

    def _spawn(self, work):
        def guarded():
            try:
                work()
            except Exception:
                self.failure = traceback.format_exc()

        threading.Thread(target=guarded, daemon=True).start()

    def _watch(self):
        while True:
            listed = {resource["metadata"]["uid"]: resource for resource in api("GET", f"{CORE}/pods")["items"]}
            for uid, pod in self.pods.items():
                pod.resource = listed.pop(uid, None)
            for uid, resource in listed.items():
                self.pods[uid] = Pod(resource, next(self._numbers))
                self._spawn(self.pods[uid].run)
            self._publish(api("GET", f"{CORE}/services")["items"])
            time.sleep(0.3)

    def _publish(self, services):
        lines = ["127.0.0.1 localhost"]
        for service, pod in itertools.product(services, self.current().values()):
            name, spec = service["metadata"]["name"], service["spec"]
            is_selected = spec["selector"].items() <= pod.resource["metadata"]["labels"].items()
            if is_selected and pod.is_running and (pod.is_ready or spec.get("publishNotReadyAddresses")):
                host = f"{name}.{NAMESPACE}.svc.cluster.local"
                is_named = spec["clusterIP"] == "None" and pod.spec.get("subdomain") == name
                lines.append(f"{pod.address} {pod.name}.{host}" if is_named else f"{pod.address} {host}")
        # One write of a fixed length, because the containers have mounted this very file.
        with open(HOSTS, "r+") as hosts:
            hosts.write("\n".join(lines).ljust(4000) + "\n")
