package io.ridgeline.pekko;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValue;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StreamRange;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Names the streams of a snapshot store.
///
/// `reference.conf` may have been resolved before the application set the context of its journal.
/// Release 0.2 then kept the snapshots under the default context, along with those of other
/// applications. They are still used by entities that cannot recover without them.
final class SnapshotStreams {
    private static final String SUFFIX = "-snapshots/";

    private final RidgelineClient client;
    private final String owner;
    private final String context;
    private final @Nullable String formerContext;

    /// The contexts of all journals of the application, except spread ones, which that release did
    /// not have.
    private final List<String> journals;

    /// @param root the configuration of the actor system
    /// @param plugin the section of the snapshot store
    SnapshotStreams(RidgelineClient client, Config root, Config plugin) {
        this.client = client;
        String journal =
                plugin.hasPath("journal") ? plugin.getString("journal") : "ridgeline.journal";
        if (!root.hasPath(journal + ".context")) {
            throw new IllegalArgumentException(
                    "the journal of the snapshot store is \"%s\", which has no context; name a section such as ridgeline.journal"
                            .formatted(journal));
        }
        owner = root.getString(journal + ".context");
        String configured = plugin.getString("context");
        context = isContextSet(plugin) ? configured : owner;
        formerContext = context.equals(configured) ? null : configured;
        journals =
                root.entrySet().stream()
                        .filter(entry ->
                                entry.getKey().endsWith(".class")
                                        && RidgelineJournal.class
                                                .getName()
                                                .equals(entry.getValue().unwrapped()))
                        .map(entry -> entry.getKey().replaceFirst("class$", "context"))
                        .filter(root::hasPath)
                        .filter(path ->
                                !JournalFormat.isSpread(
                                        root.getConfig(path.replaceFirst("\\.context$", ""))))
                        .map(root::getString)
                        .toList();
    }

    /// Two substitutions of the same key yield the same value from the same place.
    private static boolean isContextSet(Config plugin) {
        if (!plugin.hasPath("unset-context")) {
            return true;
        }
        ConfigValue context = plugin.getValue("context");
        ConfigValue unset = plugin.getValue("unset-context");
        return !context.equals(unset)
                || !context.origin().description().equals(unset.origin().description());
    }

    /// {@return the context of the journal to which the snapshots belong}
    String owner() {
        return owner;
    }

    String of(String persistenceId) {
        return context + SUFFIX + persistenceId;
    }

    /// {@return the shared stream that may have snapshots of an entity; empty once it has used its
    /// own} Blocks.
    Optional<String> former(String persistenceId) {
        String own = of(persistenceId);
        return formerContext == null || client.range(own, own).lastVersion() >= 0
                ? Optional.empty()
                : Optional.of(formerContext + SUFFIX + persistenceId);
    }

    /// {@return whether a snapshot in the shared stream fits the entity's journal, and has state
    /// that the journal lacks} Blocks.
    boolean isNeeded(String persistenceId, long sequenceNr) {
        if (sequenceNr == 0) {
            return true;
        }
        for (String journal : journals) {
            StreamRange events =
                    client.range(JournalFormat.stream(journal, persistenceId), journal);
            // The version of an event is its sequence number minus 1.
            if (events.firstVersion() > 0 && sequenceNr <= events.lastVersion() + 1) {
                return true;
            }
        }
        return false;
    }
}
