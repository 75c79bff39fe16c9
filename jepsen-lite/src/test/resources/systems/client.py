"""Passes lines to server.py, and ends when the connection does."""
import socket
import sys

server = socket.create_connection((sys.argv[1], int(sys.argv[2]))).makefile("rw")
for line in sys.stdin:
    server.write(line)
    server.flush()
    print(server.readline().strip() or sys.exit(3), flush=True)
