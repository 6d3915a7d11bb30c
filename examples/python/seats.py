"""Two desks sell numbered seats, while a subscription and a member of a group print the sales."""

import itertools
import json
import os
import sys
import threading
import time
import traceback
from collections.abc import Sequence
from pathlib import Path

from ridgeline.v1.event_store_pb2 import Filter, NewEvent, RecordedEvent
from ridgeline.v1.groups_pb2 import ConsumeRequest, CreateGroupRequest, GroupDefinition
from ridgeline_client import Ridgeline

STREAM = "seats-python"
client = Ridgeline(sys.argv[1], Path("../../api/grpc-service-config.json").read_text())
next_version = 0


def report(source: str, order: str, seat: int) -> None:
    print(f"{source} {order} {seat}\n", end="", flush=True)  # One write, so that threads do not mix their lines.


def sell(order: str) -> None:
    seat = 0

    def decide(history: list[RecordedEvent]) -> list[NewEvent]:
        nonlocal seat
        seat = len(history)
        return [NewEvent(stream=STREAM, type="SeatSold", data=json.dumps(order).encode())]

    client.execute(STREAM, decide)
    report("sold", order, seat)


def run_desk(name: str) -> None:
    for number in itertools.count():
        sell(f"{name}{number}")
        time.sleep(0.2)


def on_events(events: Sequence[RecordedEvent], checkpoint: str) -> None:
    # A real program stores the checkpoint together with its results, and passes it to subscribe when it starts.
    for event in events:
        report("subscription", json.loads(event.data), event.version)


def on_group_event(event: RecordedEvent) -> None:
    global next_version
    if event.type != "SeatSold":
        raise ValueError(f"unknown type {event.type}")
    # A group can deliver an event again. A real program stores this version together with its results.
    report("group" if event.version >= next_version else "repeat", json.loads(event.data), event.version)
    next_version = max(next_version, event.version + 1)


def exit_on_error(failure: threading.ExceptHookArgs) -> None:
    traceback.print_exception(failure.exc_value)
    os._exit(1)


threading.excepthook = exit_on_error
join = ConsumeRequest.Join(group=STREAM, create=CreateGroupRequest(definition=GroupDefinition(stream=STREAM)))
threading.Thread(target=client.consume, args=(join, on_group_event), daemon=True).start()
threading.Thread(target=client.subscribe, args=(Filter(stream_prefixes=[STREAM]), "", on_events), daemon=True).start()
threading.Thread(target=run_desk, args=("a",), daemon=True).start()
run_desk("b")
