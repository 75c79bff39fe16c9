"""Passes each request of the tester to one server, and prints the answer."""
import json
import socket
import sys

for line in sys.stdin:
    try:
        with socket.create_connection((sys.argv[1], int(sys.argv[2])), timeout=1.5) as connection:
            connection.sendall(line.encode())
            answer = json.loads(connection.makefile().readline())
    except ConnectionRefusedError:
        answer = {"type": "fail", "error": "the server is down"}
    except (OSError, ValueError) as error:  # the request may have been executed
        answer = {"type": "info", "error": str(error)}
    print(json.dumps(answer), flush=True)
