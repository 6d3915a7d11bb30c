/// The replication protocol as a deterministic state machine. This package has only the versions of
/// the protocol, and the exception for a broken invariant.
///
/// The packages below it are layers. Each uses only those after it in this list:
/// - `shard`: the entry point, [io.ridgeline.engine.shard.Shard], and the turn of its event loop
/// - `admin`: one handler for each command of an operator
/// - `reshard`: splits and merges
/// - `forward`: requests that another node must answer
/// - `peer`: heartbeats, failure detection and batching
/// - `replica`: a partition's replica and its roles: follower, candidate, coordinator
/// - `transaction`: two-phase commits over several partition keys
/// - `coordinator`: ordering, replication, and the answers to clients
/// - `log`: the entries and promises of a replica, and the members that count
/// - `order`: the merge of several partitions by commit time, for readers
/// - `query`: the events that match a query, and those that are hidden
/// - `context`: interfaces through which these parts reach the shard and the runtime
/// - `message`: the messages between nodes, and their encoding
/// - `command`, `request`, `state`, `lineage`, `settings`: the values that the engine and its users
///   exchange
@NullMarked
package io.ridgeline.engine;

import org.jspecify.annotations.NullMarked;
