"""Causes one fault after the other. Each must fire its alerts, and none of etcd's but those that it explains."""

import contextlib
import itertools
import json
import math
import os
import sys
import threading
import time
from pathlib import Path

from lab import JOB, MONITORING, QUOTA, SPEED, Lab, background, encode, wait_for

FAILING = {"etcdHighNumberOfFailedGRPCRequests/warning", "etcdHighNumberOfFailedGRPCRequests/critical"}
SLOW = {"etcdGRPCRequestsSlow/critical"}
FRAGMENTED = "etcdDatabaseHighFragmentationRatio/warning"
FAULTS = {}


def fault(fires, may_fire=frozenset()):
    """Registers a generator that begins a fault, yields, and ends the fault."""

    def register(function):
        FAULTS[function.__name__] = contextlib.contextmanager(function), fires, may_fire
        return function

    return register


@contextlib.contextmanager
def repeating(action):
    stop = threading.Event()

    def repeat():
        while not stop.is_set():
            action()

    thread = threading.Thread(target=repeat, daemon=True)
    thread.start()
    yield
    stop.set()
    thread.join()


def move_leader(lab):
    leader = lab.leader()
    leader.call("maintenance/transfer-leadership", targetID=lab.followers()[0].id())


@fault(set())
def three_leader_changes(lab):
    for _ in range(3):
        move_leader(lab)
        time.sleep(2)
    time.sleep(15 * 60 / SPEED)
    yield


@fault({"etcdHighNumberOfLeaderChanges/warning", "RaftKvUnstable/warning"})
def many_leader_changes(lab):
    with repeating(lambda: (move_leader(lab), time.sleep(4))):
        yield


@fault({"RaftKvClocksDiffer/warning"})
def fast_clock(lab):
    wrong, other = lab.followers()
    wrong.post("fault-injection/clock?drift=300000")
    yield
    expect_line(other, "faster than this member's")
    wrong.post("fault-injection/clock?heal")


@fault({"etcdMemberCommunicationSlow/warning"}, SLOW)
def slow_network(lab):
    server = lab.followers()[0]
    server.link.delay = 0.3
    yield
    expect_line(server, "mostly in the stage consensus")
    server.link.delay = 0


@fault({"etcdHighFsyncDurations/warning", "etcdHighFsyncDurations/critical", "RaftKvSlowDisk/warning"} | SLOW)
def slow_disk(lab):
    server = lab.followers()[0]
    server.slow_disk.touch()
    yield
    expect_line(server, "mostly in the stage disk")
    server.slow_disk.unlink()


@fault({"etcdHighCommitDurations/warning"}, SLOW)
def expensive_writes(lab):
    """Each write also searches thousands of keys, a hundred times."""
    leader = lab.leader()
    for part in range(100):
        leader.call("kv/txn", success=[{"request_put": {"key": encode(f"many/{part}/{i}")}} for i in range(100)])
    search = {"request_range": {"key": encode("many/"), "range_end": encode("many0"), "min_mod_revision": 1 << 60}}
    with repeating(lambda: leader.call("kv/txn", success=[{"request_put": {"key": encode("a")}}] + 100 * [search])):
        yield
    expect_line(leader, "mostly in the stage applying")


@fault({"etcdMembersDown/warning", "RaftKvMemberDown/warning"}, SLOW)
def lost_member(lab):
    server = lab.followers()[0]
    server.kill()
    yield
    server.start()
    lab.wait_for_servers()


@fault(
    {"etcdInsufficientMembers/critical", "etcdNoLeader/critical", "etcdHighNumberOfFailedProposals/warning",
     "RaftKvNoLeader/critical", "RaftKvErrorBudgetBurnsFast/critical"} | FAILING,
    {"etcdMembersDown/warning"} | SLOW)
def lost_majority(lab):
    survivor, lost = lab.leader(), lab.followers()
    for server in lost:
        server.kill()
    stop = threading.Event()
    for client in range(100):
        background(lab.load, survivor, 0.1 + client / 100, stop)
    yield
    stop.set()
    expect_line(survivor, "mostly in the stage queue")
    for server in lost:
        server.start()
    lab.wait_for_servers()


# Nothing can follow this fault, because the prediction remembers the growth.
@fault(
    {"etcdExcessiveDatabaseGrowth/warning", "etcdDatabaseQuotaLowSpace/critical", FRAGMENTED,
     "RaftKvQuotaAlmostReached/warning"},
    SLOW)
def full_store(lab):
    """Overwrites large values. RocksDB takes only its lowest level as in use, and fills the next one from 256 MiB on."""
    leader = lab.leader()
    keys = itertools.cycle(range(20))

    def write_until(is_enough):
        while True:
            status = leader.call("maintenance/status")
            size, in_use = int(status["dbSize"]), int(status["dbSizeInUse"])
            if is_enough(size, in_use) or size > 0.97 * QUOTA:
                return
            leader.call("kv/put", key=encode(f"large/{next(keys)}"), value=encode(os.urandom(1 << 20)))

    write_until(lambda size, in_use: size > 260 << 20)
    for server in lab.servers:
        server.call("maintenance/defragment")
    write_until(lambda size, in_use: in_use < 0.495 * size)
    wait_for(FRAGMENTED, lambda: FRAGMENTED in alerts(lab, 'ALERTS{alertstate="firing"}'), 60)
    write_until(lambda size, in_use: False)
    yield


def expect_line(server, text):
    wait_for(f"'{text}' in the log of {server.name}", lambda: text in server.log(), 90)


def alerts(lab, selector):
    return {f"{each['metric']['alertname']}/{each['metric']['severity']}" for each in lab.query(selector)}


def fired_since(lab, begin):
    return alerts(lab, f'max_over_time(ALERTS{{alertstate="firing"}}[{math.ceil(time.time() - begin)}s])')


def of_etcd(names):
    return {name for name in names if name.startswith("etcd")}


def expressions(dashboard):
    if isinstance(dashboard, dict):
        if "expr" in dashboard:
            yield dashboard["expr"]
        dashboard = list(dashboard.values())
    if isinstance(dashboard, list):
        for part in dashboard:
            yield from expressions(part)


def check_panels(lab, name, dashboard):
    queries = sorted(set(expressions(dashboard)))
    variables = {"$cluster": JOB, "$job": JOB, "$namespace": ".*", "$__rate_interval": "30s", "$__range": "1h"}
    problems = [] if queries else [f"{name} has no queries"]
    for query in queries:
        for variable, value in variables.items():
            query = query.replace(variable, value)
        if all(each["value"][1] == "NaN" for each in lab.query(query)):
            problems.append(f"{name} has an empty panel: {query}")
    print(f"{name}: {len(queries) - len(problems)} of {len(queries)} queries have data", flush=True)
    return problems


def check_calm(lab):
    begin = time.time()
    streams = lab.open_streams()
    time.sleep(25 * 60 / SPEED)
    problems = check_panels(lab, "etcd's dashboards", lab.mixin["dashboards"])
    problems += check_panels(lab, "our dashboard", json.loads((MONITORING / "dashboard.json").read_text()))
    for stream in streams:
        if stream.poll() is not None:
            problems.append(f"kvctl {stream.args[2]} has ended")
        stream.terminate()
    fired = fired_since(lab, begin)
    print(f"no fault: {', '.join(sorted(fired)) or 'no alert'}", flush=True)
    return problems + [f"{name} fired without a fault" for name in fired]


def check_fault(lab, name):
    cause, fires, may_fire = FAULTS[name]
    wait_for("etcd's alerts to end", lambda: not of_etcd(alerts(lab, "ALERTS")))
    begin = time.time()
    with cause(lab):
        end = time.time() + 60 * 60 / SPEED
        while not fires <= fired_since(lab, begin - 1) and time.time() < end:
            time.sleep(1)
    if name != "full_store":
        wait_for("etcd's alerts to end", lambda: not of_etcd(alerts(lab, "ALERTS")))
    fired = fired_since(lab, begin)
    print(f"{name}, {time.time() - begin:.0f} s: {', '.join(sorted(fired)) or 'no alert'}", flush=True)
    return [f"{name} did not fire {alert}" for alert in fires - fired] + [
        f"{name} also fired {alert}" for alert in of_etcd(fired) - fires - may_fire]


def check_rules(lab):
    rules = [rule for group in lab.ask("rules")["groups"] for rule in group["rules"]]
    names = {f"{rule['name']}/{rule['labels']['severity']}" for rule in rules if rule["type"] == "alerting"}
    planned = set().union(*(fires for _, fires, _ in FAULTS.values()))
    return [f"no fault fires {name}" for name in of_etcd(names) - planned] + [
        f"{rule['name']} fails: {rule['lastError']}" for rule in rules if rule["health"] == "err"]


def main(work, *chosen):
    if unknown := set(chosen) - set(FAULTS):
        sys.exit(f"monitoring: there is no fault {unknown.pop()}; choose from {', '.join(FAULTS)}")
    with contextlib.closing(Lab(Path(work))) as lab:
        lab.start_servers()
        for server in lab.servers:
            background(lab.load, server, 0.1, threading.Event())
        time.sleep(15)  # the first requests of a JVM are slow
        lab.start_prometheus()
        problems = check_calm(lab)
        for name in chosen or FAULTS:
            problems += check_fault(lab, name)
        problems += check_rules(lab)
    if problems:
        sys.exit("\n".join(f"monitoring: {problem}" for problem in problems))
    print("monitoring: no panel is empty, and each fault fired its alerts")


main(*sys.argv[1:])
