import logging
import time
from collections.abc import Callable
from typing import TypeVar

from kurrentdbclient import KurrentDBClient
from kurrentdbclient import exceptions as errors

T = TypeVar("T")
TEMPORARY = (
    errors.ServiceUnavailableError,
    errors.DeadlineExceededError,
    errors.CancelledError,
    errors.DiscoveryFailedError,
    errors.NodeIsNotLeaderError,
)


def retry(client: KurrentDBClient, action: Callable[[], T], seconds: float = 60) -> T:
    deadline = time.monotonic() + seconds
    connection = None
    while True:
        try:
            if connection:
                client.reconnect(connection_id=connection)  # Does nothing if another thread has reconnected.
            connection = client.connection_id
            return action()
        except TEMPORARY as error:
            if time.monotonic() > deadline:
                raise
            logging.getLogger(__name__).warning("calling the store again after %r", error)
        time.sleep(0.5)
