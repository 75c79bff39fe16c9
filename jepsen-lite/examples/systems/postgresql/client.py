"""Runs transactions on lists. A replica refuses those that write. Needs the package psycopg2."""
import json
import sys

import psycopg2

APPEND = "insert into lists values (%s, array[%s]) on conflict (key) do update set items = lists.items || excluded.items"


def execute(cursor: psycopg2.extensions.cursor, kind: str, key: int, value: int | None) -> list:
    if kind == "append":
        cursor.execute(APPEND, (key, value))
        return [kind, key, value]
    cursor.execute("select items from lists where key = %s", (key,))
    return [kind, key, (cursor.fetchone() or [None])[0]]


connection = None
for line in sys.stdin:
    outcome = "fail"  # until the commit is sent
    try:
        if not connection or connection.closed:
            connection = psycopg2.connect(host=sys.argv[1])
            connection.isolation_level = "repeatable read"
        with connection, connection.cursor() as cursor:
            reply = {"type": "ok", "txn": [execute(cursor, *step) for step in json.loads(line)["txn"]]}
            outcome = "info"
    except psycopg2.Error as error:
        reply = {"type": outcome, "error": str(error).partition("\n")[0]}
    print(json.dumps(reply), flush=True)
