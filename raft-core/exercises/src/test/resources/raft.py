"""A model-written solution of all eight stages. Tests switch on its legal variations, and inject bugs into it."""

from node import Json, Node, run

VARIATIONS = ""
NO_OP, ONE_ENTRY, OPTIMISTIC, FORWARD, STICKY, LAZY, SLOW, READ_INDEX, PRE_VOTE, LEASE = (
    name in VARIATIONS for name in "no-op one-entry optimistic forward sticky lazy slow read-index pre-vote lease".split()
)
FOLLOWER_READ = "follower-read" in VARIATIONS  # needs no-op
TIMEOUT, HEARTBEAT = (500, 100) if SLOW else (150, 50)


class Raft:
    def __init__(self, node: Node) -> None:
        self.node = node
        saved = node.load() or {}
        self.term = saved.get("currentTerm", 0)
        self.voted_for = saved.get("votedFor")
        self.log = saved.get("log", [])
        self.restore(saved.get("snapshot", {"lastIncludedIndex": 0, "lastIncludedTerm": 0, "values": [], "sessions": {}}))
        self.role, self.leader, self.heard, self.round = "follower", None, node.now if LEASE else -TIMEOUT, 0
        self.match: dict[str, int] = {}
        self.waiting: list[Json] = []
        self.handlers = {
            "RequestVote": self.on_request_vote,
            "RequestVoteReply": self.on_vote,
            "AppendEntries": self.on_append,
            "AppendEntriesReply": self.on_reply,
            "InstallSnapshot": self.on_snapshot,
            "InstallSnapshotReply": self.on_reply,
            "PreVote": self.on_pre_vote,
            "PreVoteReply": self.on_pre_vote_reply,
        }
        for kind in self.handlers:
            node.on(kind, self.receive)
        node.on("Forward", lambda _, m: self.on_request(m["request"]) if self.role == "leader" else None)
        self.asking: dict[str, list[Json]] = {}
        self.answered: list[tuple[int, Json]] = []
        node.on("Ask", self.on_ask)
        node.on("Answer", self.on_answer)
        node.on_request(self.on_request)
        self.reset_timer()

    def save(self) -> None:
        self.node.save({"currentTerm": self.term, "votedFor": self.voted_for, "log": self.log, "snapshot": self.snapshot})

    def restore(self, snapshot: Json) -> None:
        self.snapshot = snapshot
        self.base = self.applied = snapshot["lastIncludedIndex"]
        self.values, self.sessions = dict(snapshot["values"]), dict(snapshot["sessions"])

    def last(self) -> int:
        return self.base + len(self.log)

    def term_at(self, index: int) -> int:
        if index > self.last():
            return -1
        return self.log[index - self.base - 1]["term"] if index > self.base else self.snapshot["lastIncludedTerm"]

    def is_majority(self, count: int) -> bool:
        return 2 * count > len(self.node.peers) + 1

    def send(self, to: str, kind: str, **fields: object) -> None:
        self.node.send(to, {"type": kind, "term": self.term, **fields})

    def receive(self, sender: str, m: Json) -> None:
        if (STICKY or LEASE) and m["type"] in ("RequestVote", "PreVote") and self.node.now < self.heard + TIMEOUT:
            return
        if m["term"] > self.term:
            self.term, self.voted_for = m["term"], None
            self.role, self.leader = "follower", None
            self.save()  # the term
        self.handlers[m["type"]](sender, m)

    def reset_timer(self) -> None:
        self.node.set_timer("election", TIMEOUT + self.node.random.randrange(TIMEOUT), self.on_timeout)

    def on_timeout(self) -> None:
        self.reset_timer()  # for the next election
        if self.role != "leader":
            self.campaign("PreVote" if PRE_VOTE else "RequestVote")

    def campaign(self, kind: str) -> None:
        self.role, self.votes = kind, [self.node.id]
        if kind == "RequestVote":
            self.term, self.voted_for = self.term + 1, self.node.id
            self.save()
        for peer in self.node.peers:
            self.send(peer, kind, candidateId=self.node.id, lastLogIndex=self.last(), lastLogTerm=self.term_at(self.last()))

    def is_up_to_date(self, m: Json) -> bool:
        return (m["lastLogTerm"], m["lastLogIndex"]) >= (self.term_at(self.last()), self.last())

    def on_pre_vote(self, sender: str, m: Json) -> None:
        self.send(sender, "PreVoteReply", voteGranted=self.is_up_to_date(m))

    def on_pre_vote_reply(self, sender: str, m: Json) -> None:
        if self.role == "PreVote" and self.count(sender, m):
            self.campaign("RequestVote")

    def on_request_vote(self, sender: str, m: Json) -> None:
        granted = m["term"] == self.term and self.voted_for in (None, sender) and self.is_up_to_date(m)
        if granted:
            self.voted_for = sender
            self.save()  # the vote
            self.reset_timer()  # for the candidate
        self.send(sender, "RequestVoteReply", voteGranted=granted)

    def count(self, sender: str, m: Json) -> bool:
        if m["voteGranted"] and m["term"] == self.term:
            self.votes.append(sender)
        return self.is_majority(len(set(self.votes)))

    def on_vote(self, sender: str, m: Json) -> None:
        if self.role == "RequestVote" and self.count(sender, m):
            self.role = "leader"
            self.next = dict.fromkeys(self.node.peers, self.last() + 1)
            self.match = dict.fromkeys(self.node.peers, 0)
            self.rounds = dict.fromkeys(self.node.peers, 0)
            self.reads: list[tuple[int, Json]] = []
            if NO_OP:
                self.log.append({"term": self.term})
                self.save()
            self.replicate()

    def replicate(self) -> None:
        if LAZY:
            self.node.set_timer("heartbeat", 20, self.heartbeat)
        else:
            self.heartbeat()

    def heartbeat(self) -> None:
        if self.role == "leader":
            self.node.set_timer("heartbeat", HEARTBEAT, self.heartbeat)
            for peer in self.node.peers:
                self.send_entries(peer)

    def send_entries(self, peer: str) -> None:
        prev = self.next[peer] - 1
        if prev < self.base:
            self.send(peer, "InstallSnapshot", leaderId=self.node.id, **self.snapshot)
            return
        entries = self.log[prev - self.base :][: 1 if ONE_ENTRY else None]
        place = {"prevLogIndex": prev, "prevLogTerm": self.term_at(prev), "round": self.node.now if LEASE else self.round}
        self.send(peer, "AppendEntries", leaderId=self.node.id, entries=entries, leaderCommit=self.applied, **place)
        self.next[peer] += len(entries) if OPTIMISTIC else 0

    def follows(self, sender: str, m: Json) -> bool:
        if m["term"] < self.term:
            return False
        self.role, self.leader, self.heard = "follower", sender, self.node.now
        self.reset_timer()  # for the leader
        return True

    def on_append(self, sender: str, m: Json) -> None:
        index = m["prevLogIndex"]
        success = self.follows(sender, m) and (index < self.base or self.term_at(index) == m["prevLogTerm"])
        if success:
            for entry in m["entries"]:
                index += 1
                if index > self.base and self.term_at(index) != entry["term"]:
                    self.log[index - self.base - 1 :] = [entry]
            self.save()  # the entries
            self.commit(min(m["leaderCommit"], index))
        self.send(sender, "AppendEntriesReply", success=success, index=index, round=m["round"] if success else 0)

    def on_snapshot(self, sender: str, m: Json) -> None:
        index, success = m["lastIncludedIndex"], self.follows(sender, m)
        if success and index > self.applied:
            self.log = self.log[index - self.base :] if self.term_at(index) == m["lastIncludedTerm"] else []
            self.restore({name: m[name] for name in self.snapshot})
            self.save()  # the snapshot
        self.send(sender, "InstallSnapshotReply", success=success, index=index, round=0)

    def on_reply(self, sender: str, m: Json) -> None:
        if self.role != "leader" or m["term"] != self.term:
            return
        before = self.next[sender]
        if m["success"]:
            self.match[sender] = max(self.match[sender], m["index"])
            self.next[sender] = max(before, self.match[sender] + 1)
            self.rounds[sender] = max(self.rounds[sender], m["round"])
            for n in range(self.applied + 1, self.last() + 1):
                if self.is_majority(1 + sum(i >= n for i in self.match.values())) and self.term_at(n) == self.term:
                    self.commit(n)
            while self.reads and self.is_majority(1 + sum(r >= self.reads[0][0] for r in self.rounds.values())):
                _, read = self.reads.pop(0)
                if "asker" in read:
                    self.send(read["asker"], "Answer", token=read["token"], index=self.applied)
                else:
                    self.node.reply(read, self.execute(read))
        else:
            self.next[sender] = max(self.match[sender] + 1, min(before, m["index"]))
        if not LAZY and before != self.next[sender] <= self.last():
            self.send_entries(sender)

    def on_request(self, request: Json) -> None:
        if self.role != "leader":
            if FOLLOWER_READ and self.leader and request["type"] == "read":
                token = f"{request['client']} {request['serial']}"
                self.asking.setdefault(token, []).append(request)
                return self.send(self.leader, "Ask", token=token)
            if FORWARD and self.leader:
                self.waiting.append(request)
                self.send(self.leader, "Forward", request=request)
            return
        if LEASE and request["type"] == "read" and self.has_lease():
            return self.node.reply(request, self.execute(request))
        if READ_INDEX and request["type"] == "read" and self.term_at(self.applied) == self.term:
            self.round += 1
            self.reads.append((self.round, request))
        else:
            self.waiting.append(request)
            self.log.append({"term": self.term, "command": request})
            self.save()  # the request
        self.replicate()

    def on_ask(self, sender: str, m: Json) -> None:
        if self.role == "leader" and self.term_at(self.applied) == self.term:
            self.round += 1
            self.reads.append((self.round, {"asker": sender, "token": m["token"]}))
            self.replicate()

    def on_answer(self, _: str, m: Json) -> None:
        self.answered += [(m["index"], read) for read in self.asking.pop(m["token"], [])]
        self.serve_answered()

    def serve_answered(self) -> None:
        for ready in [each for each in self.answered if each[0] <= self.applied]:
            self.answered.remove(ready)
            self.node.reply(ready[1], self.execute(ready[1]))

    def has_lease(self) -> bool:
        promises = sum(self.node.now < sent + TIMEOUT for sent in self.rounds.values())
        return self.term == self.term_at(self.applied) and self.is_majority(1 + promises)

    def commit(self, index: int) -> None:
        while self.applied < index:
            self.applied += 1
            if request := self.log[self.applied - self.base - 1].get("command"):
                self.apply(request)
        self.serve_answered()
        if 0 < self.node.max_log <= self.applied - self.base:
            position = {"lastIncludedIndex": self.applied, "lastIncludedTerm": self.term_at(self.applied)}
            self.log, self.base = self.log[self.applied - self.base :], self.applied
            self.snapshot = {**position, "values": list(self.values.items()), "sessions": dict(self.sessions)}
            self.save()

    def apply(self, request: Json) -> None:
        if request["serial"] > self.sessions.get(request["client"], [0])[0]:
            self.sessions[request["client"]] = request["serial"], self.execute(request)
        if request in self.waiting:
            self.waiting.remove(request)
            self.node.reply(request, self.sessions[request["client"]][1])

    def execute(self, request: Json) -> Json:
        key, kind = request["key"], request["type"]
        if kind != "write" and key not in self.values:
            return {"type": "error", "code": 20}
        if kind == "read":
            return {"type": "read_ok", "value": self.values[key]}
        if kind == "cas" and self.values[key] != request["from"]:
            return {"type": "error", "code": 22}
        self.values[key] = request["to" if kind == "cas" else "value"]
        return {"type": kind + "_ok"}


if __name__ == "__main__":
    run(Raft)
