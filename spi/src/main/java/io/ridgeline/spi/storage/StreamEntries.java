package io.ridgeline.spi.storage;

import java.util.List;

/// Transactions with consecutive events of a stream, oldest first.
///
/// @param entries as from [LogReader#stream]
/// @param isLast true if the stream has no later events up to the last index of the query. False is
///   always a correct answer for a page with entries
public record StreamEntries(List<Entry> entries, boolean isLast) {}
