package io.ridgeline.cli.load;

import io.ridgeline.input.EventSource;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.InputException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Puts the [InputMark] of an input into the ids of its anonymous events. It reads ahead from the
/// first of them, so that the mark is chosen before any of them is stored.
final class MarkedSource implements EventSource {
    private static final int HEAD_EVENTS_MAX = 10_000;
    private static final long HEAD_BYTES_MAX = 16L << 20;

    private final EventSource source;
    private final Chooser chooser;

    /// The events that were read ahead. A refused line throws its exception when its turn comes.
    private final Queue<Supplier<InputEvent>> ahead = new ArrayDeque<>();

    private @Nullable InputMark mark;

    /// Chooses the mark of an input.
    @FunctionalInterface
    interface Chooser {
        /// {@return the mark for all anonymous events}
        ///
        /// @param head the events from the first anonymous one on
        /// @param isWholeInput whether no events follow them
        InputMark choose(List<InputEvent> head, boolean isWholeInput);
    }

    MarkedSource(EventSource source, Chooser chooser) {
        this.source = source;
        this.chooser = chooser;
    }

    @Override
    public @Nullable InputEvent next() throws IOException {
        InputEvent line = ahead.isEmpty() ? source.next() : ahead.remove().get();
        if (line == null || !line.isAnonymous()) {
            return line;
        }
        if (mark == null) {
            List<InputEvent> head = new ArrayList<>(List.of(line));
            boolean isWholeInput = readAhead(head);
            mark = chooser.choose(head, isWholeInput);
        }
        return line.withId(mark.apply(line.event().id()));
    }

    /// {@return whether the input has ended}
    private boolean readAhead(List<InputEvent> head) throws IOException {
        long bytes = 0;
        while (ahead.size() < HEAD_EVENTS_MAX && bytes < HEAD_BYTES_MAX) {
            try {
                InputEvent line = source.next();
                if (line == null) {
                    return true;
                }
                head.add(line);
                ahead.add(() -> line);
                bytes += Batch.size(line);
            } catch (InputException e) {
                ahead.add(() -> {
                    throw e;
                });
                if (e.isFatal()) {
                    break;
                }
            }
        }
        return false;
    }

    @Override
    public String unit() {
        return source.unit();
    }

    @Override
    public boolean hasResentEvents() {
        return source.hasResentEvents();
    }

    @Override
    public List<String> warnings() {
        return source.warnings();
    }

    @Override
    public long takenBytes() {
        return source.takenBytes();
    }

    @Override
    public void close() throws IOException {
        source.close();
    }
}
