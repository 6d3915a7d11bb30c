package io.ridgeline.client;

/// The reason why a call failed. The names are those of the gRPC API, except for [#UNAVAILABLE],
/// [#CANCELLED] and [#UNRECOGNIZED], which come only from the client.
///
/// This type may grow in later releases. Give a `switch` over it a `default` branch that decides by
/// [RidgelineException#outcome].
public enum ErrorCode {
    /// A stream does not have the expected version. See [VersionConflictException].
    VERSION_CONFLICT,
    /// An event id is already used for another event of the partition key, or only some of the ids
    /// exist.
    EVENT_ID_CONFLICT,
    /// The request can never be accepted. Detail: `field`.
    INVALID_REQUEST,
    /// The request exceeds a limit of the server. Detail: `limit`.
    TOO_LARGE,
    /// The event, partition, consumer group or other object that the request names does not exist.
    NOT_FOUND,
    /// The node does not coordinate the partition. Detail: `coordinator`.
    NOT_COORDINATOR,
    /// Too few replicas are in contact with the coordinator.
    QUORUM_UNAVAILABLE,
    /// Too many requests are queued, in the server or in this client. Detail: `retry_after_millis`.
    OVERLOADED,
    /// The server's disk is full. Reads still work.
    STORAGE_FULL,
    /// The timeout has passed.
    TIMEOUT,
    /// The write may or may not have taken effect.
    INDETERMINATE,
    /// The node is starting or stopping.
    NOT_READY,
    /// The requested data is damaged on the node.
    DAMAGED,
    /// A bug in the server.
    INTERNAL,
    /// A circuit breaker of the server is open after many errors. Detail: `retry_after_millis`.
    CIRCUIT_OPEN,
    /// The position is from another cluster or history, or beyond the end of the partition. The
    /// cluster was set up again, or restored from an older copy, so data derived from its events
    /// may be wrong.
    HISTORY_MISMATCH,
    /// The node does not hold the requested partition. Detail: `replicas`.
    NOT_REPLICA,
    /// The servers do not belong to this client's cluster.
    WRONG_CLUSTER,
    /// The server does not know this call, because it runs an older version.
    UNKNOWN_METHOD,
    /// The server requires a login, or the client's token is not valid.
    UNAUTHENTICATED,
    /// The client's user has no role for the call, or no access to the stream. Detail: `stream`.
    PERMISSION_DENIED,
    /// The state of the partition, the group or the cluster does not allow the command. The message
    /// says what to do first.
    COMMAND_REFUSED,
    /// After the operator's command, partitions would have fewer replicas than configured. Add a
    /// node first.
    WOULD_LOSE_REDUNDANCY,
    /// An event matches the query of a condition. See [QueryConflictException].
    QUERY_CONFLICT,
    /// A condition would have to examine too many events. Read its query, and use the position of
    /// the result. Detail: `searched_sequence`.
    CONDITION_TOO_WIDE,
    /// The position of a condition is from another cluster, partition or history. Read its query
    /// again.
    POSITION_INVALID,
    /// The request needs a newer release on all nodes, and a finished upgrade.
    UPGRADE_REQUIRED,
    /// A transaction over several keys has kept the partition key locked.
    LOCKED,
    /// The data of an event does not match its schema, or the schema is not registered. The details
    /// `id`, `type` and `schema_id` name the event and the schema.
    SCHEMA_MISMATCH,
    /// A new schema lacks the [Compatibility] that its event type needs.
    SCHEMA_INCOMPATIBLE,
    /// No server could be reached, or the connection was lost.
    UNAVAILABLE,
    /// The client was closed, the waiting thread was interrupted, or an earlier transaction of an
    /// [Appender] failed.
    CANCELLED,
    /// The server's answer is malformed, or unknown to this version of the client.
    UNRECOGNIZED,
    /// A member was removed from its consumer group, and must join again. The Java client does so
    /// by itself.
    ASSIGNMENT_LOST,
    /// A consumer group will not handle a write until an operator acts: its stream is parked, or
    /// the group is paused or stopped.
    GROUP_BLOCKED,

    /// The stream has a [tombstone][Trim#tombstone]. Nothing was written, and a retry cannot help.
    STREAM_DELETED
}
