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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jboss.logging.Logger;

/// The state of a node that survives a restart, apart from its logs: its name, the record of its
/// cluster, and the start times that it knows.
public final class PersistentNodeState {
    private static final Logger LOG = Logger.getLogger(PersistentNodeState.class);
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

    /// {@return the highest start time that this data knows, of any node}
    public synchronized long highestStart() {
        return highestStart;
    }

    /// Saves the gap before the present start.
    ///
    /// @param before the highest start time that the data knew before it
    /// @return the gaps before all recent starts
    public StartGaps addStartGap(long before, Incarnation run) {
        StartGaps gaps =
                read(storage, StartGaps.NAME, StartGaps::decode, ", in " + folder)
                        .orElse(StartGaps.NONE)
                        .with(new StartGaps.Gap(before, run.startedAt()));
        try {
            storage.write(StartGaps.NAME, gaps.encode());
        } catch (StorageException e) {
            // A node must start on a full disk.
            LOG.debug("cannot save the gaps between the starts", e);
        }
        return gaps;
    }

    /// {@return the latest start time that this node has heard of each peer}
    public SortedMap<NodeId, Long> peerStarts() {
        return read(storage, PeerStarts.NAME, PeerStarts::decode, ", in " + folder)
                .orElseGet(TreeMap::new);
    }

    /// Saves the start times, by which a peer can later tell that its data is an older copy (H20).
    public void savePeerStarts(SortedMap<NodeId, Long> starts) {
        try {
            storage.write(PeerStarts.NAME, PeerStarts.encode(starts));
        } catch (StorageException e) {
            // They are still known until this node stops.
            LOG.debug("cannot save the start times of the peers", e);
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
