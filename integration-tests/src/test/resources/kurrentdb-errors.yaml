# The errors that programs get from the clients of KurrentDB. ClientErrorsIT makes each call in each language.
#
#   stage      the state of the cluster, as in Stage; HEALTHY by default
#   user       root by default; "stranger" has a wrong token, "anonymous" has none, and "tenant" may write to own-*
#   open       the subscription has had an event before the stage begins
#   failover   the client knows all nodes. The call is repeated until it succeeds, and may fail only as given
#   call       as in ClientCall, with one event for the stream "kept" by default. "events" is their number, and "bytes" the size of each
#   says       a part of the node's message, which the program must get unless its cell ends in ", without the message"
#   java, ...  the class or code of the error, and its fields; "not applicable" if the client cannot make the call. "or" separates the outcomes of a race
#
# The stream "kept" has the revisions 0 and 1, and "gone" has a tombstone. The persistent subscription "full" has its only consumer.

# Conflicts

- situation: An append expects another revision
  call: {operation: append, expected: 5}
  java: WrongExpectedVersionException stream=kept expected=5 actual=1
  node: WrongExpectedVersionError streamName=kept expectedState=5 actualState=1
  python: WrongCurrentVersionError stream_name=kept expected_version=5 actual_version=1
  go: WrongExpectedVersion
  rust: 'WrongExpectedVersion { expected: StreamRevision(5), current: Current(1) }'

- situation: An append expects a new stream
  call: {operation: append, expected: -1}
  # The client for Java misreads "no stream" as revision 0.
  java: WrongExpectedVersionException stream=kept expected=0 actual=1
  node: WrongExpectedVersionError streamName=kept expectedState=no_stream actualState=1
  python: WrongCurrentVersionError stream_name=kept expected_version=StreamState.NO_STREAM actual_version=1
  go: WrongExpectedVersion
  rust: 'WrongExpectedVersion { expected: NoStream, current: Current(1) }'

- situation: An append expects a revision of a missing stream
  call: {operation: append, stream: missing, expected: 5}
  java: WrongExpectedVersionException stream=missing expected=5 actual=-1
  node: WrongExpectedVersionError streamName=missing expectedState=5 actualState=no_stream
  python: WrongCurrentVersionError stream_name=missing expected_version=5 actual_version=StreamState.NO_STREAM
  go: WrongExpectedVersion
  rust: 'WrongExpectedVersion { expected: StreamRevision(5), current: NoStream }'

- situation: An append expects that a missing stream exists
  call: {operation: append, stream: missing, expected: -4}
  java: WrongExpectedVersionException stream=missing expected=-4 actual=-1
  node: WrongExpectedVersionError streamName=missing expectedState=stream_exists actualState=no_stream
  python: WrongCurrentVersionError stream_name=missing expected_version=StreamState.EXISTS actual_version=StreamState.NO_STREAM
  go: WrongExpectedVersion
  rust: 'WrongExpectedVersion { expected: StreamExists, current: NoStream }'

- situation: An append to several streams expects another revision
  call: {operation: multi-append, streams: [missing, kept], expected: -1}
  java: WrongExpectedVersionException stream=kept expected=-1 actual=1
  node: WrongExpectedVersionError streamName=kept expectedState=no_stream actualState=1
  python: WrongCurrentVersionError stream_name=kept expected_version=StreamState.NO_STREAM actual_version=1
  go: StreamRevisionConflict Stream=kept Expected={} Actual={1}
  rust: not applicable

- situation: A delete expects another revision
  call: {operation: delete, expected: 5}
  # The clients for Go and Rust do not look for "wrong-expected-version".
  java: WrongExpectedVersionException stream=kept expected=5 actual=1
  node: WrongExpectedVersionError streamName=kept expectedState=5 actualState=1
  python: WrongCurrentVersionError stream_name=kept expected_version=5 actual_version=1
  go: Unknown
  rust: Grpc FailedPrecondition

- situation: A delete expects a revision of a missing stream
  call: {operation: delete, stream: missing, expected: 5}
  java: WrongExpectedVersionException stream=missing expected=5 actual=-1
  node: WrongExpectedVersionError streamName=missing expectedState=5 actualState=no_stream
  python: NotFoundError
  go: Unknown
  rust: Grpc FailedPrecondition

- situation: A tombstone expects another revision
  call: {operation: tombstone, expected: 5}
  java: WrongExpectedVersionException stream=kept expected=5 actual=1
  node: WrongExpectedVersionError streamName=kept expectedState=5 actualState=1
  python: WrongCurrentVersionError stream_name=kept expected_version=5 actual_version=1
  go: Unknown
  rust: Grpc FailedPrecondition

- situation: An append reuses an id
  call: {operation: append, id: 00000000-0000-0000-0000-000000000001}
  says: give new events new ids
  java: StatusRuntimeException ALREADY_EXISTS
  node: UnknownError
  python: BadRequestError
  go: ResourceAlreadyExists
  rust: ResourceAlreadyExists, without the message

# Missing and deleted streams

- situation: A read of a missing stream
  call: {operation: read, stream: missing}
  java: StreamNotFoundException stream=missing
  node: StreamNotFoundError streamName=missing
  python: NotFoundError
  go: ResourceNotFound
  rust: ResourceNotFound

- situation: A read after a tombstone
  call: {operation: read, stream: gone}
  # The client for Java looks for "stream-deleted" only after writes.
  java: StatusRuntimeException FAILED_PRECONDITION
  node: StreamDeletedError streamName=gone
  python: StreamIsDeletedError
  go: StreamDeleted
  rust: ResourceDeleted

- situation: A subscription after a tombstone
  call: {operation: subscribe, stream: gone}
  java: StatusRuntimeException FAILED_PRECONDITION
  node: StreamDeletedError streamName=gone
  python: StreamIsDeletedError
  go: StreamDeleted
  rust: ResourceDeleted

- situation: An append after a tombstone
  call: {operation: append, stream: gone}
  java: StreamDeletedException stream=gone
  node: StreamDeletedError streamName=gone
  python: StreamIsDeletedError
  go: StreamDeleted
  rust: ResourceDeleted

- situation: An append to several streams after a tombstone
  call: {operation: multi-append, streams: [missing, gone]}
  java: StreamTombstonedException stream=gone
  node: StreamTombstonedError stream=gone
  python: StreamTombstonedError stream_name=gone
  go: StreamTombstoned Stream=gone
  rust: not applicable

- situation: A delete after a tombstone
  call: {operation: delete, stream: gone}
  java: StreamDeletedException stream=gone
  node: StreamDeletedError streamName=gone
  python: StreamIsDeletedError
  go: StreamDeleted
  rust: ResourceDeleted

- situation: A subscription begins beyond the end
  call: {operation: subscribe, after: 7}
  says: has had only 2 events
  java: StatusRuntimeException OUT_OF_RANGE
  node: UnknownError
  python: GrpcError
  go: Unknown
  rust: Grpc OutOfRange

# Limits

- situation: An event is too large
  call: {operation: append, bytes: 5000}
  says: ridgeline.limits.event-bytes
  java: StatusRuntimeException INVALID_ARGUMENT
  node: MaxAppendSizeExceededError maxAppendSize=4096, without the message
  python: MaximumAppendSizeExceededError, without the message
  go: Unknown
  rust: Grpc InvalidArgument

- situation: An event is larger than any message
  call: {operation: append, bytes: 1200000}
  says: ridgeline.limits.transaction-bytes
  java: StatusRuntimeException INVALID_ARGUMENT
  node: MaxAppendSizeExceededError maxAppendSize=1114112
  python: GrpcError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: An append is too large
  call: {operation: append, events: 200, bytes: 4000}
  says: ridgeline.limits.transaction-bytes
  # The client is still sending when the node refuses this append.
  java: StatusRuntimeException INVALID_ARGUMENT
  node: MaxAppendSizeExceededError maxAppendSize=65536, without the message
  python: MaximumAppendSizeExceededError, without the message
  go: Unknown
  rust: Grpc InvalidArgument

- situation: An append has too many events
  call: {operation: append, events: 21}
  says: ridgeline.limits.transaction-events
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: BadRequestError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: An event for several streams is too large
  call: {operation: multi-append, streams: [a, b], bytes: 5000, id: 00000000-0000-0000-0000-000000000007}
  java: RecordSizeExceededException stream=a recordId=00000000-0000-0000-0000-000000000007 size=5051 maxSize=4096
  node: AppendRecordSizeExceededError stream=a recordId=00000000-0000-0000-0000-000000000007 size=5051 maxSize=4096
  python: RecordMaxSizeExceededError stream_name=a event_id=00000000-0000-0000-0000-000000000007 size=5051 max_size=4096
  go: AppendRecordSizeExceeded Stream=a RecordId=00000000-0000-0000-0000-000000000007 Size=5051 MaxSize=4096
  rust: not applicable

- situation: An append to several streams is too large
  call: {operation: multi-append, streams: [a, b, c], events: 70, bytes: 4000}
  java: TransactionMaxSizeExceededException size=65680 maxSize=65536
  node: TransactionMaxSizeExceededError size=65680 maxSize=65536
  python: TransactionMaxSizeExceededError size=65680 max_size=65536
  go: AppendTransactionSizeExceeded Size=65680 MaxSize=65536
  rust: not applicable

- situation: An append has too many streams
  call: {operation: multi-append, streams: [a, b, c, d, e, f, g, h, i, j, k, l, m, n, o, p, q]}
  says: streams
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: GrpcError
  go: Unknown
  rust: not applicable

- situation: An append names a stream twice
  call: {operation: multi-append, streams: [a, a]}
  says: occurs twice
  java: StatusRuntimeException ABORTED
  node: TimeoutError
  python: MultiAppendToSameStreamError stream_name=a
  go: Aborted
  rust: not applicable

- situation: A node has too many subscriptions
  stage: OVERLOADED
  call: {operation: subscribe}
  says: subscriptions
  java: StatusRuntimeException RESOURCE_EXHAUSTED
  node: UnknownError
  python: GrpcError
  go: Unknown
  rust: Grpc ResourceExhausted

- situation: A node has no memory for a subscription
  stage: OUT_OF_MEMORY
  call: {operation: subscribe-to-all, regex: Kept}
  says: RIDGELINE_HEAP
  java: StatusRuntimeException RESOURCE_EXHAUSTED
  node: UnknownError
  python: GrpcError
  go: Unknown
  rust: Grpc ResourceExhausted

# Invalid requests, and features that Ridgeline lacks

- situation: An append to a system stream
  call: {operation: append, stream: $settings, events: 200, bytes: 4000}
  says: ridgeline user
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: BadRequestError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: A read of a system stream
  call: {operation: read, stream: $streams}
  says: ridgeline streams
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: GrpcError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: An append of a link
  call: {operation: append, type: $>}
  says: stores no links
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: BadRequestError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: An append of a reserved type
  call: {operation: append, type: $mine}
  says: reserved
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: BadRequestError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: Metadata has an access control list
  call: {operation: append, stream: $$kept, type: $metadata, data: '{"$acl": {"$r": "ops"}}'}
  says: $acl
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: BadRequestError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: An event does not match its schema
  call: {operation: append, type: Checked}
  says: schema
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: BadRequestError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: A filter has a backreference
  call: {operation: subscribe-to-all, regex: '(a)\1'}
  says: no backreferences
  java: StatusRuntimeException INVALID_ARGUMENT
  node: UnknownError
  python: GrpcError
  go: Unknown
  rust: Grpc InvalidArgument

- situation: A projection
  call: {operation: create-projection}
  says: runs no projections
  java: StatusRuntimeException UNIMPLEMENTED
  node: UnknownError
  python: GrpcError
  go: '*status.Error'
  rust: UnsupportedFeature, without the message

# Logins and rights

- situation: An append with a wrong token
  user: stranger
  call: {operation: append}
  # The node reads nothing from a stranger, so the client for Go may still be sending.
  java: StatusRuntimeException UNAUTHENTICATED
  node: AccessDeniedError
  python: UnauthenticatedError
  go: Unauthenticated or EOF
  rust: AccessDenied

- situation: A read with a wrong token
  user: stranger
  call: {operation: read}
  java: StatusRuntimeException UNAUTHENTICATED
  node: AccessDeniedError
  python: UnauthenticatedError
  go: Unauthenticated
  rust: AccessDenied

- situation: A subscription without a login
  user: anonymous
  call: {operation: subscribe}
  java: StatusRuntimeException UNAUTHENTICATED
  node: AccessDeniedError
  python: not applicable
  go: Unauthenticated
  rust: AccessDenied

- situation: A reader appends
  user: reader
  call: {operation: append}
  says: role
  java: StatusRuntimeException PERMISSION_DENIED
  node: AccessDeniedError, without the message
  python: AccessDeniedError, without the message
  go: AccessDenied
  rust: AccessDenied, without the message

- situation: A reader appends to several streams
  user: reader
  call: {operation: multi-append, streams: [a, b]}
  says: role
  java: StatusRuntimeException PERMISSION_DENIED
  node: AccessDeniedError
  python: AccessDeniedError
  go: AccessDenied
  rust: not applicable

- situation: A writer deletes
  user: tenant
  call: {operation: delete, stream: own-1}
  says: trimmer
  java: StatusRuntimeException PERMISSION_DENIED
  node: AccessDeniedError
  python: AccessDeniedError
  go: AccessDenied
  rust: AccessDenied, without the message

- situation: A limited user reads another stream
  user: tenant
  call: {operation: read}
  says: kept
  java: StatusRuntimeException PERMISSION_DENIED
  node: AccessDeniedError, without the message
  python: AccessDeniedError
  go: AccessDenied
  rust: AccessDenied, without the message

- situation: A limited user subscribes to a type
  user: tenant
  call: {operation: subscribe, stream: $et-Kept}
  says: $et-Kept
  java: StatusRuntimeException PERMISSION_DENIED
  node: AccessDeniedError
  python: AccessDeniedError
  go: AccessDenied
  rust: AccessDenied, without the message

- situation: The user of a subscription is removed
  stage: REMOVED
  user: leaver
  open: true
  call: {operation: subscribe}
  java: StatusRuntimeException UNAVAILABLE
  node: UnavailableError
  python: ServiceUnavailableError
  go: Unavailable
  rust: ServerError

# Persistent subscriptions

- situation: A persistent subscription exists already
  call: {operation: create-group, group: full}
  java: StatusRuntimeException ALREADY_EXISTS
  node: PersistentSubscriptionExistsError streamName=kept groupName=full
  python: AlreadyExistsError
  go: ResourceAlreadyExists
  rust: ResourceAlreadyExists

- situation: A missing persistent subscription is deleted
  call: {operation: delete-group, group: missing}
  java: StatusRuntimeException NOT_FOUND
  node: PersistentSubscriptionDoesNotExistError streamName=kept groupName=missing
  python: NotFoundError
  go: ResourceNotFound
  rust: ResourceNotFound

- situation: A missing persistent subscription is consumed
  call: {operation: consume, group: missing}
  java: StatusRuntimeException NOT_FOUND
  node: PersistentSubscriptionDoesNotExistError streamName=kept groupName=missing
  python: NotFoundError
  go: ResourceNotFound
  rust: ResourceNotFound

- situation: A persistent subscription has too many consumers
  call: {operation: consume, group: full}
  java: StatusRuntimeException FAILED_PRECONDITION
  node: PersistentSubscriptionMaximumSubscribersReachedError streamName=kept groupName=full
  python: MaximumSubscriptionsReachedError
  go: Unknown
  rust: Grpc FailedPrecondition

- situation: A reader deletes a persistent subscription
  user: reader
  call: {operation: delete-group, group: full}
  says: operator
  java: StatusRuntimeException PERMISSION_DENIED
  node: AccessDeniedError
  python: AccessDeniedError
  go: AccessDenied
  rust: AccessDenied, without the message

- situation: The persistent subscription of a consumer is deleted
  stage: REMOVED
  open: true
  call: {operation: consume, group: doomed-LANGUAGE}
  java: StatusRuntimeException CANCELLED
  node: PersistentSubscriptionDroppedError streamName=kept groupName=doomed-node
  python: CancelledError
  go: '*status.Error'
  rust: IllegalStateError("Persistent subscription has dropped")

# Failures of nodes

- situation: A read meets a damaged event
  stage: DAMAGED
  call: {operation: read, stream: damaged}
  says: damaged
  java: StatusRuntimeException DATA_LOSS
  node: UnavailableError, without the message
  python: GrpcError
  go: Unknown
  rust: ServerError

- situation: The node of a subscription falls sick
  stage: SICK
  open: true
  call: {operation: subscribe}
  says: is not well
  java: StatusRuntimeException UNAVAILABLE
  node: UnavailableError
  python: ServiceUnavailableError
  go: Unavailable
  rust: ServerError

- situation: A sick node redirects an append
  stage: SICK
  call: {operation: append, stream: other}
  # The client for Node.js does not ask for the leader, and that for Python repeats the call by itself.
  java: NotLeaderException
  node: ok
  python: ok
  go: NotLeader
  rust: NotLeaderException

- situation: An append meets a full disk
  stage: DISK_FULL
  call: {operation: append, stream: other}
  says: is full
  java: StatusRuntimeException RESOURCE_EXHAUSTED
  node: UnknownError
  python: BadRequestError
  go: Unknown
  rust: Grpc ResourceExhausted

- situation: An append to several streams meets a full disk
  stage: DISK_FULL
  call: {operation: multi-append, streams: [a, b]}
  says: is full
  java: StatusRuntimeException RESOURCE_EXHAUSTED
  node: UnknownError
  python: GrpcError
  go: Unknown
  rust: not applicable

- situation: The node of a subscription is killed
  stage: KILLED
  open: true
  call: {operation: subscribe}
  java: StatusRuntimeException UNAVAILABLE
  node: UnavailableError
  python: ServiceUnavailableError
  go: Unavailable
  rust: ServerError

- situation: Appends move to another node
  stage: KILLED
  failover: true
  call: {operation: append, stream: other}
  # The client for Rust stays with its node.
  java: StatusRuntimeException UNAVAILABLE or StatusRuntimeException DEADLINE_EXCEEDED
  node: UnavailableError or DeadlineExceededError or Error
  python: ServiceUnavailableError or GrpcDeadlineExceededError or AppendDeadlineExceededError
  go: Unavailable or DeadlineExceeded
  rust: not applicable

- situation: The node of a subscription stops
  stage: STOPPED
  open: true
  call: {operation: subscribe}
  java: StatusRuntimeException UNAVAILABLE
  node: UnavailableError
  python: ServiceUnavailableError
  go: Unavailable
  rust: ServerError

- situation: An append without a quorum
  stage: NO_QUORUM
  call: {operation: append}
  # A busy node can run out of time in its last attempt.
  java: StatusRuntimeException UNAVAILABLE or StatusRuntimeException DEADLINE_EXCEEDED
  node: UnavailableError or DeadlineExceededError
  python: ServiceUnavailableError or GrpcDeadlineExceededError or AppendDeadlineExceededError
  go: Unavailable or DeadlineExceeded
  rust: ServerError or DeadlineExceeded

- situation: An append to several streams without a quorum
  stage: NO_QUORUM
  call: {operation: multi-append, streams: [a, b]}
  java: StatusRuntimeException UNAVAILABLE or StatusRuntimeException DEADLINE_EXCEEDED
  node: UnavailableError or DeadlineExceededError
  python: ServiceUnavailableError or GrpcDeadlineExceededError
  go: Unavailable or DeadlineExceeded
  rust: not applicable

- situation: A read without a quorum
  stage: NO_QUORUM
  call: {operation: read}
  java: StatusRuntimeException UNAVAILABLE or StatusRuntimeException DEADLINE_EXCEEDED
  node: UnavailableError or DeadlineExceededError
  python: ServiceUnavailableError or GrpcDeadlineExceededError
  go: Unavailable or DeadlineExceeded
  rust: ServerError or DeadlineExceeded

- situation: A deadline passes
  stage: FROZEN
  call: {operation: delete, deadlineMillis: 500}
  # The client for Rust leaves its deadline to the node, and waits until its keepalive fails.
  java: StatusRuntimeException DEADLINE_EXCEEDED
  node: DeadlineExceededError
  python: GrpcDeadlineExceededError
  go: DeadlineExceeded
  rust: ServerError

- situation: No node runs
  stage: DOWN
  call: {operation: append}
  # The client for Node.js may pass on the error of gRPC, with the code 14. gRPC for Java reports UNKNOWN ("channel closed")
  # if it writes to a connection that is just being closed.
  java: StatusRuntimeException UNAVAILABLE or StatusRuntimeException UNKNOWN
  node: UnavailableError or Error
  python: ServiceUnavailableError
  go: Unavailable
  rust: ServerError
