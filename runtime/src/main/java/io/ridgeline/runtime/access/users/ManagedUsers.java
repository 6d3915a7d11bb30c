package io.ridgeline.runtime.access.users;

import io.ridgeline.runtime.access.Account;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The last change of each user that a command has changed. Immutable. Nodes that merge the same
/// changes, in any order, have the same users.
///
/// Layout, version 1: u8 version, varint number of changes; for each: string name, u64 generation,
/// u64 revision, string node, varint number of properties, and for each string key and string
/// value.
final class ManagedUsers {
    static final ManagedUsers NONE = new ManagedUsers(new TreeMap<>());

    private static final int VERSION = 1;

    private final SortedMap<String, Change> changes;
    private final String digest;

    /// @param generation grows when the user is added or removed, so that a new token never undoes
    ///   a removal at the same time
    /// @param revision grows when the user gets a new token
    /// @param node the node that has made the change, which breaks ties
    /// @param properties those of an [Account]; none for a removal
    record Change(
            long generation, long revision, String node, SortedMap<String, String> properties) {
        private static final Comparator<Change> ORDER =
                Comparator.comparingLong(Change::generation)
                        .thenComparingLong(Change::revision)
                        .thenComparing(Change::node)
                        .thenComparing(change -> change.properties().toString());
    }

    private ManagedUsers(SortedMap<String, Change> changes) {
        this.changes = changes;
        digest =
                Account.hash(
                        changes.entrySet().stream()
                                .map(each ->
                                        "%s %d %d %s %s"
                                                .formatted(
                                                        each.getKey(),
                                                        each.getValue().generation(),
                                                        each.getValue().revision(),
                                                        each.getValue().node(),
                                                        each.getValue().properties()))
                                .toList()
                                .toString());
    }

    static ManagedUsers of(String name, Change change) {
        return new ManagedUsers(new TreeMap<>(Map.of(name, change)));
    }

    /// {@return a hash that is equal for equal users}
    String digest() {
        return digest;
    }

    @Nullable Change get(String name) {
        return changes.get(name);
    }

    /// {@return the later change of each user}
    ManagedUsers merge(ManagedUsers other) {
        SortedMap<String, Change> merged = new TreeMap<>(changes);
        other.changes.forEach((name, change) ->
                merged.merge(name, change, (a, b) -> Change.ORDER.compare(a, b) < 0 ? b : a));
        return merged.equals(changes) ? this : new ManagedUsers(merged);
    }

    /// {@return the accounts by name} A user is empty if it was removed, or has properties that
    /// only a later release knows.
    Map<String, Optional<Account>> accounts() {
        Map<String, Optional<Account>> accounts = new HashMap<>();
        changes.forEach((name, change) -> accounts.put(name, account(name, change)));
        return accounts;
    }

    private static Optional<Account> account(String name, Change change) {
        try {
            return Optional.of(new Account(name, change.properties())).filter(Account::canLogIn);
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    ByteBuffer encode() {
        ByteWriter out = new ByteWriter(256);
        out.u8(VERSION);
        out.varint(changes.size());
        changes.forEach((name, change) -> {
            out.string(name);
            out.u64(change.generation());
            out.u64(change.revision());
            out.string(change.node());
            writeMap(change.properties(), out);
        });
        return out.finish();
    }

    /// @throws MalformedDataException if the bytes are damaged or have another version
    static ManagedUsers decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        int version = in.u8();
        if (version != VERSION) {
            throw new MalformedDataException(
                    "the users have version " + version + ", expected " + VERSION);
        }
        SortedMap<String, Change> changes = new TreeMap<>();
        for (int left = in.count(1); left > 0; left--) {
            changes.put(in.string(), new Change(in.u64(), in.u64(), in.string(), readMap(in)));
        }
        return new ManagedUsers(changes);
    }

    static void writeMap(SortedMap<String, String> map, ByteWriter out) {
        out.varint(map.size());
        map.forEach((key, value) -> {
            out.string(key);
            out.string(value);
        });
    }

    static SortedMap<String, String> readMap(ByteReader in) {
        SortedMap<String, String> map = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            map.put(in.string(), in.string());
        }
        return map;
    }
}
