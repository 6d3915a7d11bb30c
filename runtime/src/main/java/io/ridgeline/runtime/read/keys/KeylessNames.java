package io.ridgeline.runtime.read.keys;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Checks the stream of a call that gives no partition key (decision 85). Unless it exists, its
/// name must not be that of a stream under another key, nor end with a space. In doubt, the call
/// passes. Thread-safe.
public final class KeylessNames {
    private final LocalKeyedStreams local;
    private final RemoteKeyedStreams remote;
    private final Existence existence;
    private final Executor lookups;

    /// Looks up a stream. Blocks, and may throw [RefusedException].
    public interface Existence {
        /// {@return whether a stream has had events, or has a tombstone}
        ///
        /// @param isLinearizable false if the answer may be outdated
        boolean hasEvents(StreamKey stream, boolean isLinearizable);
    }

    public KeylessNames(NodeContext context, Existence existence) {
        this.existence = existence;
        local = new LocalKeyedStreams(context);
        remote = new RemoteKeyedStreams(context, local);
        lookups = context.threads().pool("stream-keys", 8);
    }

    /// Adds a partition of clients, before its loop serves it.
    public void addPartition(Partition partition) {
        local.addPartition(partition);
    }

    /// {@return false if a stream passes without a [#check]} Does not block.
    ///
    /// @param stream may also be the metadata, the snapshots or a timer of a stream
    public boolean needsCheck(String stream) {
        String name = SystemNames.subjectOf(stream);
        return !SystemNames.isReserved(name)
                && (Prefixes.endsWithSpace(name) || local.mayHave(name) || remote.mayHave(name));
    }

    /// {@return the threads for [#check]}
    public Executor executor() {
        return lookups;
    }

    /// {@return the reason to refuse a call for a stream; null if there is none} May block.
    public @Nullable Refusal check(String stream, CallAccess caller) {
        String name = SystemNames.subjectOf(stream);
        // A caller without access is refused later, and must learn nothing here.
        if (!needsCheck(name) || !caller.canSee(name)) {
            return null;
        }
        StreamKey own = new StreamKey(name, name);
        try {
            if (existence.hasEvents(own, false)) {
                return null;
            }
            Refusal refusal =
                    Prefixes.endsWithSpace(name)
                            ? Refusal.invalid(
                                    "stream",
                                    "'%s' ends with a space; remove it, or give a partition key if you mean this name"
                                            .formatted(name))
                            : underOtherKeys(name, caller);
            return refusal == null || existence.hasEvents(own, true) ? null : refusal;
        } catch (RefusedException _) {
            return null;
        }
    }

    /// Does the same as [#check], and throws [RefusedException].
    public void require(String stream, CallAccess caller) {
        Refusal refusal = check(stream, caller);
        if (refusal != null) {
            throw new RefusedException(refusal);
        }
    }

    /// {@return the error for a stream that has no events under its name; null unless it has some
    /// under another key} Blocks.
    private @Nullable Refusal underOtherKeys(String stream, CallAccess caller) {
        List<String> keys = local.mayHave(stream) ? local.keysOf(stream) : List.of();
        if (keys.isEmpty() && remote.mayHave(stream)) {
            keys = remote.keysOf(stream);
        }
        if (keys.isEmpty()) {
            return null;
        }
        List<String> visible = keys.stream().filter(caller::canSee).toList();
        Refusal refusal =
                Refusal.invalid(
                                "partition_key",
                                "stream '%s' exists only under %s; give that key, or give the name as the key for a separate stream"
                                        .formatted(
                                                stream,
                                                visible.isEmpty()
                                                        ? "another partition key"
                                                        : "the partition key '"
                                                                + String.join("' and '", visible)
                                                                + "'"))
                        .with("stream", stream);
        return visible.isEmpty()
                ? refusal
                : refusal.with("partition_key", visible.getFirst())
                        .with("keys", Integer.toString(visible.size()));
    }
}
