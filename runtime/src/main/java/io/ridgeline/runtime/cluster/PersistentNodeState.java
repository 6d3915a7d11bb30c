package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// The state of a node that survives a restart, apart from its logs: its name, the record of its
/// cluster, and the highest start time that it knows.
public final class PersistentNodeState {
    private static final String NODE = "node";
    private static final String HIGHEST_START = "highest-start";

    private final EventStorage storage;
    private final Path folder;
    private long highestStart;

    /// @param folder the data folder, for error messages
    public PersistentNodeState(EventStorage storage, Path folder) {
        this.storage = storage;
        this.folder = folder;
        highestStart = storage.read(HIGHEST_START).map(value -> value.getLong(0)).orElse(0L);
    }

    /// {@return a new incarnation of this node}
    ///
    /// Its start time is the current time, or higher, so that it is above all start times that the
    /// node ever had or heard of (R-CO-1). It is saved before any message is sent.
    ///
    /// @throws ConfigurationException if the data belongs to another node
    public synchronized Incarnation newIncarnation(NodeId node, long nowMillis) {
        Optional<String> recorded =
                storage.read(NODE).map(bytes -> StandardCharsets.US_ASCII.decode(bytes).toString());
        if (recorded.isPresent()) {
            requireEqual(new FactMismatch("node", node.name(), recorded.get()));
        } else {
            storage.write(NODE, StandardCharsets.US_ASCII.encode(node.name()));
        }
        saveHighestStart(Math.max(nowMillis, highestStart + 1));
        return new Incarnation(node, highestStart);
    }

    /// Saves the start time of another node, or of an earlier incarnation of this one. The next
    /// incarnation will be above it.
    public synchronized void onStartHeard(long startedAt) {
        if (startedAt > highestStart) {
            saveHighestStart(startedAt);
        }
    }

    private void saveHighestStart(long startedAt) {
        highestStart = startedAt;
        storage.write(HIGHEST_START, ByteBuffer.allocate(Long.BYTES).putLong(0, startedAt));
    }

    /// {@return the record of the cluster; empty on an empty disk}
    ///
    /// @throws ConfigurationException if the configuration contradicts it
    public Optional<ClusterRecord> record(FoundingFacts configured) {
        Optional<ClusterRecord> record = storedRecord(storage, folder);
        record.ifPresent(recorded -> {
            List<FactMismatch> mismatches = recorded.founding().contradictedBy(configured);
            if (!mismatches.isEmpty()) {
                requireEqual(mismatches.getFirst());
            }
        });
        return record;
    }

    public void save(ClusterRecord record) {
        storage.write(ClusterRecord.NAME, record.encode());
    }

    /// {@return the record of the cluster; empty on an empty disk}
    ///
    /// @param folder the data folder, for error messages
    /// @throws StorageException if this release cannot read the record
    public static Optional<ClusterRecord> storedRecord(EventStorage storage, Path folder) {
        return read(storage, ClusterRecord.NAME, ClusterRecord::decode, ", in " + folder);
    }

    /// {@return a value that the storage keeps outside its logs; empty if there is none}
    ///
    /// @param advice ends the message of the error
    /// @throws StorageException if this release cannot decode the value
    public static <T> Optional<T> read(
            EventStorage storage, String name, Function<ByteBuffer, T> decode, String advice) {
        try {
            return storage.read(name).map(decode);
        } catch (MalformedDataException e) {
            throw new StorageException(
                    StorageException.Kind.UNKNOWN_VERSION, e.getMessage() + advice, e);
        }
    }

    private void requireEqual(FactMismatch mismatch) {
        if (!mismatch.here().equals(mismatch.there())) {
            throw new ConfigurationException(
                    key(mismatch.fact()),
                    mismatch.here(),
                    mismatch.there() + ", with which the data in " + folder + " was created");
        }
    }

    /// The members are the only fact that is configured by a key of a plugin.
    private static String key(String fact) {
        return "ridgeline." + (fact.equals("members") ? "topology.static.members" : fact);
    }
}
