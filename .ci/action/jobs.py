"""Runs action.yml and gitlab.yml as their runners would, as the user nobody, in a project outside of this checkout."""
import functools
import http.server
import os
import re
import shutil
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path
from xml.etree import ElementTree

import yaml

TESTER = Path(__file__).resolve().parents[2] / "jepsen-lite"
RELEASE = Path(os.environ["RELEASE"])
TAG = "v" + next(RELEASE.glob("*.tar.gz")).name.removeprefix("jepsen-lite-").removesuffix(".tar.gz")

# Each of these changes the machine only within the mount namespace of one job. $0 is a directory for their files.
ALLOW_SUDO = """
printf 'Defaults !fqdn\\nnobody ALL=(ALL) NOPASSWD: ALL\\n' >"$0/sudoers" && chmod 440 "$0/sudoers"
mount --bind "$0/sudoers" /etc/sudoers
"""
FORBID_USER_NAMESPACES = """
cp /usr/bin/unshare "$0/unshare"
printf '#!/bin/sh\\ncase " $* " in *" --user "*) exit 1 ;; esac\\nexec %s "$@"\\n' "$0/unshare" >"$0/refuse" && chmod +x "$0/refuse"
mount --bind "$0/refuse" /usr/bin/unshare
"""
HIDE_NFT_UNTIL_INSTALLED = """
mount --bind /dev/null /usr/sbin/nft
printf '#!/bin/sh\\ncase $* in install*nftables*) umount /usr/sbin/nft ;; esac\\n' >"$0/apt-get" && chmod +x "$0/apt-get"
mount --bind "$0/apt-get" /usr/bin/apt-get
"""
# The machine's own device has the mode 666 if udev runs, and often 600 otherwise.
TUN_DEVICE = """
mount -t tmpfs -o mode=755 net /dev/net
mknod -m {mode} /dev/net/tun c 10 200
"""
AS_NOBODY = "setpriv --reuid=nobody --regid=nogroup --clear-groups"

SYSTEM = """
servers: 2
ports: 7000
start: python3 server.py ${name} ${data} ${port} ${n1.address} ${n1.port}
ready: {logs: serving}
client: python3 client.py ${address} ${port}
workload: lin-kv
"""
SLOW_LINKS = "0ms slow-link start links delay 1ms 5ms loss 0 duplicates 0 bytes/s any\n"
POWER_LOSS = "3000ms power-loss-all start power-loss all\n"


class Downloads(http.server.SimpleHTTPRequestHandler):
    def log_message(self, *ignored: object) -> None:
        pass


class Job(unittest.TestCase):
    def setUp(self) -> None:
        self.home = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.home.chmod(0o755)
        self.project = shutil.copytree(TESTER / "src/test/resources/systems", self.home / "my project")
        (self.project / "system.yaml").write_text(SYSTEM)
        shutil.copytree(TESTER / "ci", self.home / "action/ci")
        self.release = shutil.copytree(RELEASE, self.home / "owner/raft-kv/releases/download" / TAG)
        server = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), functools.partial(Downloads, directory=self.home)))
        threading.Thread(target=server.serve_forever, daemon=True).start()
        self.addCleanup(server.shutdown)
        self.url = f"http://127.0.0.1:{server.server_port}"

    def github(self, status: int, machine: str = "", ref: str = TAG, **inputs: str) -> str:
        action = yaml.safe_load((TESTER / "action.yml").read_text())
        self.assertLessEqual(inputs.keys(), action["inputs"].keys())
        context = {f"inputs.{name}": inputs.get(name, about["default"]) for name, about in action["inputs"].items()}
        context |= {"github.action_ref": ref, "github.action_repository": "owner/raft-kv"}
        step = action["runs"]["steps"][0]
        variables = {name: next(filter(None, [context[word] for word in re.findall(r"[\w.]+", expression)]), "")
                     for name, expression in step["env"].items()}
        variables |= {"GITHUB_ACTION_PATH": str(self.home / "action"), "GITHUB_SERVER_URL": self.url,
                      "GITHUB_OUTPUT": "outputs", "GITHUB_STEP_SUMMARY": "summary"}
        (self.project / "summary").write_text("")
        printed = self.execute(status, machine, step["run"], variables)
        verdict = ["good", "violation", "unknown"][status]
        self.assertEqual((self.project / "outputs").read_text().splitlines()[-1], "verdict=" + verdict)
        self.assertIn("<h3>" + verdict, (self.project / "summary").read_text())
        return printed

    def gitlab(self, status: int, machine: str = "", **inputs: str) -> str:
        header, jobs = yaml.safe_load_all((self.release / "jepsen-lite.gitlab-ci.yml").read_text())
        values = {name: about["default"] for name, about in header["spec"]["inputs"].items()}
        self.assertLessEqual(inputs.keys(), values.keys())
        values |= inputs | {"release": f"{self.url}/{self.release.relative_to(self.home)}"}
        fill = functools.partial(re.sub, r"\$\[\[ inputs\.(\w+) ]]", lambda found: values[found[1]])
        [job] = jobs.values()
        variables = {name: fill(about["value"]) for name, about in job["variables"].items()}
        printed = self.execute(status, machine, "\n".join(job["script"]), variables)
        self.assertTrue((self.project / fill(job["artifacts"]["reports"]["junit"])).exists())
        return printed

    def execute(self, status: int, machine: str, script: str, variables: dict[str, str]) -> str:
        self.assertNotRegex(script, r"\$\{\{|\$\[\[", "a runner would paste an input into the script")
        subprocess.run(["chown", "-R", "nobody", self.project], check=True)
        job = subprocess.run(
            ["unshare", "--mount", "sh", "-ec", f'{machine}\nexec {AS_NOBODY} bash -ec "$1"', self.home, script],
            env=variables | {"PATH": "/usr/bin:/bin", "JAVA_HOME": os.environ["JAVA_HOME"]},
            cwd=self.project, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900, check=False)
        self.assertEqual(job.returncode, status, job.stdout)
        junit = ElementTree.parse(self.project / "jepsen-lite-report/junit.xml")
        self.assertEqual(any(element.tag in ("failure", "error") for element in junit.iter()), status != 0)
        return job.stdout


class Machines(Job):
    def under(self, schedule: str) -> dict[str, str]:
        (self.project / "the faults").write_text(schedule)
        return {"system": "system.yaml", "arguments": "--schedule=the faults\n\n--time=4s\n--clients=2\n"}

    def require_user_namespaces(self) -> None:
        if subprocess.run([*AS_NOBODY.split(), "unshare", "--map-root-user", "--net", "true"], check=False).returncode:
            self.skipTest("this machine forbids user namespaces")

    def test_user_namespaces_suffice_for_everything_but_power_loss(self) -> None:
        self.require_user_namespaces()
        self.assertIn("slow-link 1 of 1", self.gitlab(0, TUN_DEVICE.format(mode=666), **self.under(SLOW_LINKS)))
        self.assertIn("durability was not tested", self.github(2, **self.under(POWER_LOSS)))

    def test_a_tun_device_that_only_root_may_open_fails_slow_links_with_advice(self) -> None:
        self.require_user_namespaces()
        self.assertIn("chmod 666 /dev/net/tun", self.gitlab(2, TUN_DEVICE.format(mode=600), **self.under(SLOW_LINKS)))

    def test_sudo_installs_what_is_missing_and_replaces_user_namespaces(self) -> None:
        machine = ALLOW_SUDO + FORBID_USER_NAMESPACES + HIDE_NFT_UNTIL_INSTALLED + TUN_DEVICE.format(mode=600)
        self.assertIn("power-loss-all 1 of 1, slow-link 1 of 1", self.github(0, machine, **self.under(SLOW_LINKS + POWER_LOSS)))

    def test_a_missing_fsync_fails_the_job(self) -> None:
        (self.project / "system.yaml").write_text(SYSTEM + "env: {BUG: no-fsync}")
        self.assertIn("lost everywhere", self.github(1, ALLOW_SUDO, **self.under(POWER_LOSS)))

    def test_a_machine_without_either_fails_the_job(self) -> None:
        self.assertIn("allow user namespaces", self.github(2, FORBID_USER_NAMESPACES, system="system.yaml"))


class Inputs(Job):
    def test_no_shell_reads_an_input(self) -> None:
        text = "$(touch ran) `touch ran`; touch ran <&"
        self.github(2, system=text)
        self.github(2, system="system.yaml", version=text)
        self.github(2, node=text, workload=text, nemesis=text, within=text, seed=text, arguments=text)
        self.assertFalse((self.project / "ran").exists())

    def test_wrong_inputs_are_named(self) -> None:
        self.assertIn("exactly one of", self.github(2))
        self.assertIn("needs the input workload", self.gitlab(2, node="./node"))
        self.assertIn("'main' is not a release", self.github(2, ref="main", system="system.yaml"))
        self.assertIn("cannot download", self.github(2, ref="v99.0.0", system="system.yaml"))

    def test_a_damaged_download_is_not_run(self) -> None:
        with next(self.release.glob("*.tar.gz")).open("ab") as archive:
            archive.write(b"\0")
        self.assertIn("does not match SHA256SUMS", self.github(2, system="system.yaml"))


class Examples(Job):
    def example(self, name: str, status: int = 0, within: str = "10s") -> None:
        file = yaml.safe_load((TESTER / f"examples/ci/{name}.yml").read_text())
        if "include" in file:
            run, inputs, builds = self.gitlab, file["include"][0]["inputs"], file.get("jepsen-lite", {}).get("before_script", [])
        else:
            steps = file["jobs"]["faults"]["steps"]
            run, inputs, builds = self.github, steps[-1]["with"], [step["run"] for step in steps if "run" in step]
        subprocess.run(["sh", "-ec", "\n".join(builds)], cwd=self.project, check=True)
        run(status, within=within, **inputs)

    def test_correct_programs_pass(self) -> None:
        for language in "python", "go":
            shutil.copytree(TESTER / "examples" / language, self.project, dirs_exist_ok=True)
            self.example("github-" + language)
            self.example("gitlab-" + language)

    def test_a_program_that_saves_nothing_fails(self) -> None:
        program = shutil.copytree(TESTER / "examples/python", self.project, dirs_exist_ok=True) / "broadcast.py"
        program.write_text(program.read_text().replace("journal.append(message)", "pass"))
        self.example("github-python", status=1, within="2m")


if __name__ == "__main__":
    unittest.main()
