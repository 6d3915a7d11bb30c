package io.ridgeline.storage.file.index;

/// A copy of an entry's row in the [EntryTable], which a posting of a stream carries. Without it,
/// loading an old stream would read a page of that table for each entry.
///
/// @param logId tells the postings of logs apart whose streams have the same key
record PostedLocation(int logId, long location, int length) {
    /// {@return whether a posting may have a location} The first one of a stream has none, so that
    /// a deleted stream with one event leaves less.
    static boolean isStoredFor(long version) {
        return version > 0;
    }
}
