"""What the checks with real servers share: waiting, calls of the JSON API, and writes in the background."""

import base64
import http.client
import json
import ssl
import threading
import time
from collections.abc import Callable
from typing import Any, TypeVar

T = TypeVar("T")


class Failure(Exception):
    """The product has not done what the manual says."""


NO_ANSWER = (Failure, OSError, http.client.HTTPException)


def encode(data: str | bytes) -> str:
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def wait_for(what: str, condition: Callable[[], T], seconds: float = 300) -> T:
    """Returns the first true result of the condition."""
    deadline, last = time.monotonic() + seconds, ""
    while time.monotonic() < deadline:
        try:
            if result := condition():
                return result
        except NO_ANSWER as not_yet:
            last = str(not_yet)
        time.sleep(0.3)
    raise Failure(f"waited {seconds} s in vain for {what}. {last}")


def call(address: str, path: str, request: object, tls: ssl.SSLContext | None, keyspace: str = "", seconds: float = 60) -> Any:
    """A GET if there is no request. Raises one of NO_ANSWER unless it succeeds."""
    connection = http.client.HTTPSConnection(address, timeout=seconds, context=tls) if tls else http.client.HTTPConnection(address, timeout=seconds)
    try:
        connection.request("GET" if request is None else "POST", path, None if request is None else json.dumps(request),
                           {"raftkv-keyspace": keyspace} if keyspace else {})
        answer = connection.getresponse()
        text = answer.read().decode()
    finally:
        connection.close()
    if answer.status != 200:
        raise Failure(f"{path} of {keyspace or 'default'} at {address}: {answer.status} {text}")
    return json.loads(text)


def keep_writing(write: Callable[[], object], pause_seconds: float) -> Callable[[], None]:
    """Repeats a write on a thread, and returns the function that stops it."""
    must_stop = threading.Event()

    def repeat() -> None:
        while not must_stop.wait(pause_seconds):
            try:
                write()
            except NO_ANSWER:
                pass  # Its outcome is unknown, so it may be missing or not.

    def stop() -> None:
        must_stop.set()
        thread.join()

    thread = threading.Thread(target=repeat, daemon=True)
    thread.start()
    return stop
