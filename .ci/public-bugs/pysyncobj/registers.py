"""Registers on PySyncObj, for the examples' http_client.py. Arguments: own address, directory, HTTP port, the others' addresses."""
import logging
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from pysyncobj import SyncObj, SyncObjConf, SyncObjException, replicated


class Registers(SyncObj):
    def __init__(self, address: str, directory: str, others: list[str]) -> None:
        settings = SyncObjConf(journalFile=f"{directory}/journal", fullDumpFile=f"{directory}/snapshot", logCompactionMinEntries=200,
                               commandsWaitLeader=False, autoTick=False)
        super().__init__(address, others, settings)
        self.values: dict[str, str] = {}

    @replicated
    def execute(self, kind: str, key: str, *arguments: str) -> tuple[int, str]:
        if kind == "read":
            return 200, self.values.get(key, "")
        if kind == "cas" and self.values.get(key) != arguments[0]:
            return 409, "another value"
        self.values[key] = arguments[-1]
        return 200, ""


def answer(command: str) -> tuple[int, str]:
    """The status is 200 if the command took effect, 409 if it certainly did not, and otherwise 500."""
    if command == "leader":
        status = registers.getStatus()
        return (200, "") if status["leader"] == status["self"] else (409, "not the leader")
    if command == "snapshot":
        registers.forceLogCompaction()
        return 200, ""
    try:
        result: tuple[int, str] = registers.execute(*command.split(), sync=True, timeout=1.2)
        return result
    except SyncObjException as error:
        return 500, f"PySyncObj's error {error.errorCode}"


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_POST(self) -> None:
        status, text = answer(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response_only(status)
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())


logging.basicConfig(level=logging.INFO)
registers = Registers(sys.argv[1], sys.argv[2], sys.argv[4].split(","))
threading.Thread(target=ThreadingHTTPServer(("", int(sys.argv[3])), Handler).serve_forever, daemon=True).start()
print("serving", flush=True)
while True:  # the library's own thread could load a snapshot before the constructor has set the values
    registers.doTick(0.05)
