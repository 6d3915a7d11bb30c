package io.ridgeline.it.kurrentdb.errors;

import java.util.List;
import java.util.UUID;

/// A call for a client to make. The programs in other languages read it as a line of JSON, make it
/// concurrently with the earlier ones, and print each [Answer] as a line of JSON.
///
/// @param number is repeated in the answers
/// @param url the connection string; calls with the same one share a client
/// @param operation such as `append`
/// @param streams only `multi-append` uses more than the first
/// @param expected a revision, or -1 for no stream, -2 for any, and -4 for an existing stream
/// @param ids of the events for each stream
/// @param type of each event
/// @param data of each event, in JSON
/// @param after the revision after which `subscribe` begins
/// @param regex the filter of `subscribe-to-all`, for types
/// @param group the name of a persistent subscription
/// @param deadlineMillis the deadline of `delete`; other operations may use it
record ClientCall(
        int number,
        String url,
        String operation,
        List<String> streams,
        long expected,
        List<UUID> ids,
        String type,
        String data,
        long after,
        String regex,
        String group,
        long deadlineMillis) {}
