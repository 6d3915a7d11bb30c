package io.ridgeline.storage.file.index;

/// An index that maps keys, hashed by [Hashes], to entries. In memory it is part of a [MemTable];
/// in a sorted run it has its own file, a [PostingTable].
///
/// To add an index, add a constant, visit its keys in [IndexKeys#forEachKey], and add a query like
/// [LogSearches#findStream]. All other code loops over the constants, except for [#FILTERS], whose
/// keys are collected, flushed and verified separately.
enum PostingKind {
    /// The entries with an event id.
    IDS("ids", false),

    /// The entries with events of a stream, by the version of the first of these events.
    STREAMS("streams", true),

    /// The entries with a [Term] under a partition key, and the trims and locks of a log. The
    /// version is the log index.
    TERMS("terms", true),

    /// The entries with a `FilterTerm`, under any partition key. The version is the log index. In
    /// memory, these keys are in the [LogTail], where they cost an append no lookup.
    FILTERS("filters", true);

    /// The end of the names of its files.
    final String fileSuffix;

    /// Whether the postings of a key are sorted by a version, and can be queried by it. All kinds
    /// but [#IDS] have one. It can be any number that rises from entry to entry, such as a
    /// sequence.
    final boolean hasVersions;

    PostingKind(String fileSuffix, boolean hasVersions) {
        this.fileSuffix = fileSuffix;
        this.hasVersions = hasVersions;
    }

    /// {@return the second column of a row in a [PostingTable]}
    ///
    /// @param index the log index of the entry
    long second(long version, long index) {
        return hasVersions ? version : index;
    }

    /// {@return the third column of a row in a [PostingTable]; 0 if there is none}
    ///
    /// @param index the log index of the entry
    long third(long index) {
        return hasVersions ? index : 0;
    }
}
