"""Calls a Ridgeline cluster, and carries on when a node fails. Copy this file into your project."""

import logging
import math
import queue
import random
import time
import uuid
from collections.abc import Callable, Iterator, Sequence

import grpc
from ridgeline.v1 import event_store_pb2 as pb
from ridgeline.v1.event_store_pb2_grpc import EventStoreStub
from ridgeline.v1.groups_pb2 import ConsumeRequest, ConsumeResponse
from ridgeline.v1.groups_pb2_grpc import ConsumerGroupsStub

log = logging.getLogger(__name__)

PATIENCE_SECONDS = 60
# A lost connection can also show as CANCELLED, UNKNOWN or INTERNAL. ABORTED tells a member to join again.
TEMPORARY = {"UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED", "ABORTED", "CANCELLED", "UNKNOWN", "INTERNAL"}


class Ridgeline:
    """A connection to all nodes of a cluster. Threads can share it."""

    def __init__(self, target: str, service_config: str, credentials: grpc.ChannelCredentials | None = None) -> None:
        options = [
            ("grpc.service_config", service_config),
            ("grpc.keepalive_time_ms", 10_000),
            ("grpc.keepalive_timeout_ms", 5_000),
            ("grpc.http2.ping_timeout_ms", 5_000),  # Without it, gRPC waits a minute for the answer to a ping.
            ("grpc.http2.max_pings_without_data", 0),
            ("grpc.max_reconnect_backoff_ms", 2_000),
            ("grpc.max_receive_message_length", 64 << 20),
        ]
        channel = grpc.secure_channel(target, credentials, options) if credentials else grpc.insecure_channel(target, options)
        self.store = EventStoreStub(channel)
        self.groups = ConsumerGroupsStub(channel)

    def append(self, request: pb.AppendRequest) -> pb.AppendResponse:
        """Appends a transaction once. It gives the events their ids, so you can pass the request again after an error."""
        for event in request.events:
            event.id = event.id or uuid.uuid4().bytes
        response: pb.AppendResponse = retry(lambda: self.store.Append(request))
        return response

    def read(self, stream: str) -> list[pb.RecordedEvent]:
        """Returns the events of a stream."""
        request = pb.ReadStreamRequest(stream=stream)
        return retry(lambda: [event for response in self.store.ReadStream(request) for event in response.events])

    def execute(self, stream: str, decide: Callable[[list[pb.RecordedEvent]], Sequence[pb.NewEvent]]) -> None:
        """Appends the events that decide derives from a stream. If another writer comes first, it decides again."""
        deadline = time.monotonic() + PATIENCE_SECONDS
        while True:
            history = self.read(stream)
            events = decide(history)
            if not events:
                return
            if history:
                condition = pb.StreamCondition(stream=stream, exact_version=history[-1].version)
            else:
                condition = pb.StreamCondition(stream=stream, empty={})
            try:
                self.append(pb.AppendRequest(events=events, conditions=[pb.AppendCondition(stream=condition)]))
                return
            except grpc.RpcError as error:
                is_conflict = ("ridgeline-error", "VERSION_CONFLICT") in (error.trailing_metadata() or ())
                if not is_conflict or time.monotonic() > deadline:
                    raise

    def subscribe(self, selection: pb.Filter, checkpoint: str, handle: Callable[[Sequence[pb.RecordedEvent], str], None]) -> None:
        """Follows the events after a checkpoint ("" for all). handle gets some events or none, and the checkpoint after them."""

        def attempt() -> None:
            nonlocal checkpoint
            source = pb.SubscribeRequest.AllSource(start=pb.OrderStart(opaque_checkpoint=checkpoint))
            call = self.store.Subscribe(pb.SubscribeRequest(all=source, filter=selection))
            try:
                for frame in call:
                    if frame.WhichOneof("frame") is None:
                        raise NotImplementedError("unknown kind of frame: generate the stubs again")
                    handle(frame.events.events, frame.opaque_checkpoint)
                    checkpoint = frame.opaque_checkpoint
            finally:
                call.cancel()

        retry(attempt, math.inf)

    def consume(self, join: ConsumeRequest.Join, handle: Callable[[pb.RecordedEvent], None]) -> None:
        """Handles events as a member of a group, each at least once. If handle raises, the group retries the event."""

        def attempt() -> None:
            requests: queue.Queue[ConsumeRequest] = queue.Queue()
            requests.put(ConsumeRequest(join=join))
            call = self.groups.Consume(with_heartbeats(requests))
            try:
                for response in call:
                    if response.HasField("joined"):
                        join.previous_session = response.joined.session
                        join.group_id = response.joined.group_id
                    elif response.HasField("batch"):
                        requests.put(ConsumeRequest(ack=handle_batch(response.batch, handle)))
            finally:
                call.cancel()

        retry(attempt, math.inf)


def handle_batch(batch: ConsumeResponse.Batch, handle: Callable[[pb.RecordedEvent], None]) -> ConsumeRequest.Ack:
    ack = ConsumeRequest.Ack(batch=batch.id, generation=batch.generation)
    try:
        for event in batch.events:
            handle(event)
            ack.handled += 1
    except Exception as error:
        log.exception("the handler of a group has failed")
        ack.error = repr(error)
    return ack


def with_heartbeats(requests: queue.Queue[ConsumeRequest]) -> Iterator[ConsumeRequest]:
    while True:
        try:
            yield requests.get(timeout=1)
        except queue.Empty:
            yield ConsumeRequest()


def retry[T](attempt: Callable[[], T], seconds: float = PATIENCE_SECONDS) -> T:
    """Repeats a call after temporary errors. gRPC itself makes only five attempts, and none once a response has begun."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            return attempt()
        except grpc.RpcError as error:
            if error.code().name not in TEMPORARY or time.monotonic() > deadline:
                raise
            log.warning("calling Ridgeline again after %s: %s", error.code().name, error.details())
        time.sleep(random.random())
