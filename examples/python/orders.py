"""Appends an event once, and then prints events as a member of a consumer group."""

import queue
import sys
import time
import uuid
from collections.abc import Iterator

import grpc
from ridgeline.v1 import event_store_pb2, event_store_pb2_grpc, groups_pb2_grpc
from ridgeline.v1.groups_pb2 import ConsumeRequest as Request


def requests(acks: queue.Queue[Request.Ack]) -> Iterator[Request]:
    yield Request(join=Request.Join(group="python", create={}))
    while True:
        try:
            yield Request(ack=acks.get(timeout=1))
        except queue.Empty:
            yield Request()  # a heartbeat


channel = grpc.insecure_channel(sys.argv[1], [("grpc.keepalive_time_ms", 10_000), ("grpc.http2.max_pings_without_data", 0)])
# The id is made once, so a repeated append takes effect once.
event = event_store_pb2.NewEvent(id=uuid.uuid4().bytes, stream="order-1", type="Placed", data=b'{"total": 12}')
while True:
    try:
        event_store_pb2_grpc.EventStoreStub(channel).Append(event_store_pb2.AppendRequest(events=[event]), timeout=10)
        acks: queue.Queue[Request.Ack] = queue.Queue()
        for response in groups_pb2_grpc.ConsumerGroupsStub(channel).Consume(requests(acks)):
            if events := response.batch.events:
                for each in events:
                    print(each.stream, each.version, each.type, flush=True)
                acks.put(Request.Ack(batch=response.batch.id, generation=response.batch.generation, handled=len(events)))
    except grpc.RpcError as error:
        if error.code().name not in ("UNAVAILABLE", "DEADLINE_EXCEEDED", "RESOURCE_EXHAUSTED", "ABORTED", "UNKNOWN"):
            raise
        print("again after", dict(error.trailing_metadata() or ()).get("ridgeline-error", error.code().name), file=sys.stderr)
        time.sleep(1)
