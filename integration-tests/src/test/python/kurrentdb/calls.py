"""Makes the calls of ClientErrorsIT with the Python client of KurrentDB. ClientCall describes the input and the output."""

import json
import sys
import threading
from collections.abc import Iterable
from typing import Any
from uuid import UUID

from kurrentdbclient import KurrentDBClient, NewEvent, NewEvents, StreamState

Call = dict[str, Any]

STATES = {-1: StreamState.NO_STREAM, -2: StreamState.ANY, -4: StreamState.EXISTS}
FIELDS = ["stream_name", "expected_version", "actual_version", "event_id", "size", "max_size"]

clients: dict[str, KurrentDBClient] = {}
clients_lock = threading.Lock()
output_lock = threading.Lock()


def answer(call: Call, outcome: str, message: str = "") -> None:
    with output_lock:
        print(json.dumps({"number": call["number"], "outcome": outcome, "message": message}), flush=True)


def describe(error: Exception) -> str:
    values = {name: getattr(error, name, None) for name in FIELDS}
    fields = [f"{name}={value}" for name, value in values.items() if value is not None]
    return " ".join([type(error).__name__, *fields])


def connect(url: str) -> KurrentDBClient:
    with clients_lock:
        if url not in clients:
            clients[url] = KurrentDBClient(url)
        return clients[url]


def follow(call: Call, events: Iterable[object]) -> None:
    for _ in events:
        answer(call, "event")


def make(call: Call) -> None:
    client = connect(call["url"])
    stream = call["streams"][0]
    number: int = call["expected"]
    expected = STATES.get(number, number)
    events = [NewEvent(call["type"], call["data"].encode(), id=UUID(each)) for each in call["ids"]]
    match call["operation"]:
        case "append":
            client.append_to_stream(stream, events=events, current_version=expected)
        case "multi-append":
            client.multi_append_to_stream([NewEvents(each, events, expected) for each in call["streams"]])
        case "read":
            client.get_stream(stream, timeout=call["deadlineMillis"] / 1000)
        case "delete":
            client.delete_stream(stream, current_version=expected, timeout=call["deadlineMillis"] / 1000)
        case "tombstone":
            client.tombstone_stream(stream, current_version=expected)
        case "subscribe":
            follow(call, client.subscribe_to_stream(stream, stream_position=call["after"]))
        case "subscribe-to-all":
            follow(call, client.subscribe_to_all(filter_include=[call["regex"]]))
        case "create-group":
            client.create_subscription_to_stream(call["group"], stream)
        case "delete-group":
            client.delete_subscription(call["group"], stream)
        case "consume":
            follow(call, client.read_subscription_to_stream(call["group"], stream))
        case "create-projection":
            client.create_projection(name="projection", query="fromAll()")
        case other:
            raise ValueError(f"unknown operation {other}")


def serve(call: Call) -> None:
    try:
        make(call)
    except Exception as error:  # noqa: BLE001 - the test compares the class of any error
        answer(call, describe(error), str(error))
    else:
        answer(call, "ok")


for line in sys.stdin:
    threading.Thread(target=serve, args=[json.loads(line)], daemon=True).start()
