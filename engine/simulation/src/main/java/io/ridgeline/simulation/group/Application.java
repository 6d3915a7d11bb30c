package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.dispatch.Batch;
import io.ridgeline.engine.group.dispatch.Dispatcher;
import io.ridgeline.engine.group.dispatch.HandlerFailure;
import io.ridgeline.spi.event.StreamKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The definition of a group, and the handler and database that its members share.
final class Application {
    final String name;
    final GroupSettings settings;
    final boolean storesPosition;
    final Predicate<StreamKey> filter;

    /// Whether the handler fails for an event.
    Predicate<Delivered> fails = _ -> false;

    /// The pause that its members ask for after a failure; 0 for the group's.
    ToLongFunction<Batch> pauseNanos = _ -> 0;

    boolean retriesWithoutEnd;

    /// Tells which events end the process of their member.
    Predicate<Delivered> kills = _ -> false;

    BiConsumer<Delivered, Batch> onDelivered = (_, _) -> {};

    /// The ordinals of the events that were erased after their dispatcher had read them.
    final Set<Long> erased = new HashSet<>();

    /// The payloads for those of them that count as trimmed, at members that ask for placeholders.
    final Map<Long, byte[]> placeholders = new HashMap<>();

    /// The time that the handler takes for a batch.
    ToLongFunction<List<Delivered>> nanos = _ -> 1_000_000;

    /// The number of events that the handler got, and that it has handled.
    long attempts;

    long handled;

    // The database of members that store their position.
    long generation;
    long position = -1;

    /// The database of members that store the positions of ranges instead.
    @Nullable RangeDatabase ranges;

    /// The ordinals that operators have tried to skip.
    final Set<Long> skipped = new HashSet<>();

    Application(
            String name,
            GroupSettings settings,
            boolean storesPosition,
            Predicate<StreamKey> filter) {
        this.name = name;
        this.settings = settings;
        this.storesPosition = storesPosition;
        this.filter = filter;
    }

    HandlerFailure failure(String error, Batch batch) {
        // Some failures are hopeless.
        HandlerFailure.Parks parks =
                batch.id() % 7 == 0
                        ? HandlerFailure.Parks.AT_ONCE
                        : HandlerFailure.Parks.AFTER_LAST_ATTEMPT;
        return new HandlerFailure(
                error,
                retriesWithoutEnd ? HandlerFailure.Parks.NEVER : parks,
                pauseNanos.applyAsLong(batch));
    }

    Dispatcher.Positions positions() {
        if (ranges != null) {
            return Dispatcher.Positions.RANGES;
        }
        return storesPosition ? Dispatcher.Positions.ORDINAL : Dispatcher.Positions.NONE;
    }

    /// {@return whether its events are handled in the cluster order}
    boolean isOrdered() {
        return !settings.isShared() && settings.parkedMax() == 1;
    }
}
