"""Sells seats for ClientFailoverIT like examples/python, but with KurrentDB's client and the wrapper of the manual."""

import itertools
import json
import math
import os
import sys
import threading
import time
import traceback

from failover import retry
from kurrentdbclient import KurrentDBClient, NewEvent, StreamState
from kurrentdbclient.exceptions import NotFoundError, WrongCurrentVersionError

STREAM = "kurrentdb-python"
client = KurrentDBClient(sys.argv[1])
position: int | None = None


def report(source: str, order: str, seat: int) -> None:
    print(f"{source} {order} {seat}\n", end="", flush=True)


def last_revision() -> int:
    try:
        return client.get_stream(STREAM, backwards=True, limit=1, timeout=10)[0].stream_position
    except NotFoundError:
        return -1


def try_to_sell(order: str) -> bool:
    last = retry(client, last_revision)
    expected = StreamState.NO_STREAM if last < 0 else last
    event = NewEvent(type="SeatSold", data=json.dumps(order).encode())
    try:
        retry(client, lambda: client.append_to_stream(STREAM, current_version=expected, events=[event], timeout=10))
    except WrongCurrentVersionError:
        return False
    report("sold", order, last + 1)
    return True


def run_desk(name: str) -> None:
    for number in itertools.count():
        while not try_to_sell(f"{name}{number}"):
            pass
        time.sleep(0.2)


def follow() -> None:
    global position
    with client.subscribe_to_stream(STREAM, stream_position=position) as subscription:
        for event in subscription:
            report("subscription", json.loads(event.data), event.stream_position)
            position = event.stream_position


def exit_on_error(failure: threading.ExceptHookArgs) -> None:
    traceback.print_exception(failure.exc_value)
    os._exit(1)


threading.excepthook = exit_on_error
threading.Thread(target=retry, args=(client, follow, math.inf), daemon=True).start()
threading.Thread(target=run_desk, args=("a",), daemon=True).start()
run_desk("b")
