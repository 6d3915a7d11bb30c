package io.ridgeline.cli.load;

import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.InvalidRequestException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.input.InputEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the beginning of an input with the events that earlier inputs have left in its first
/// streams, to tell whether it is one of them (decision 70).
final class EarlierInputs {
    private static final int STREAMS_MAX = 64;
    private static final int DERIVED_ID_VERSION = 8;

    /// A corrected file has kept at least this many events for each one that it has lost.
    private static final int KEPT_PER_LOST_MIN = 10;

    /// The number of stored events that are examined after the first shared one.
    private static final int FOLLOWING_MAX = 1_000;

    private final RidgelineClient client;
    private final List<InputEvent> head;
    private final InputMark own;
    private final InputEvent first;
    private final boolean isWholeInput;
    private final Map<InputMark, Overlap> overlaps = new LinkedHashMap<>();

    /// The number of anonymous events that are compared.
    private long compared;

    record Name(String partitionKey, String stream) {}

    /// The events of one earlier input in the compared streams.
    private static final class Overlap {
        final InputMark mark;

        /// The number of events that this input has, too, and the first of them.
        long shared;

        long firstShared = Long.MAX_VALUE;

        /// The number of the others, and of those among them that precede a shared event.
        long others;

        long passed;

        /// The number of the others since the last shared event of the current stream.
        long trailing;

        Overlap(InputMark mark) {
            this.mark = mark;
        }
    }

    /// Reads the streams.
    ///
    /// @param head the events from the first anonymous one on, with unmarked ids
    /// @param isWholeInput whether no events follow them
    /// @param own the mark that the input gets if it is a new one
    EarlierInputs(
            RidgelineClient client, List<InputEvent> head, boolean isWholeInput, InputMark own) {
        this.client = client;
        this.head = head;
        this.own = own;
        this.first = head.getFirst();
        this.isWholeInput = isWholeInput;
        overlap(own);
        overlap(InputMark.NONE);
        Map<Name, Map<UUID, InputEvent>> streams = new LinkedHashMap<>();
        for (InputEvent line : head) {
            Name name = new Name(line.partitionKey(), line.stream());
            if (streams.containsKey(name) || (line.isAnonymous() && streams.size() < STREAMS_MAX)) {
                streams.computeIfAbsent(name, _ -> new HashMap<>())
                        .put(InputMark.content(line.event().id()), line);
                compared += line.isAnonymous() ? 1 : 0;
            }
        }
        Map<Name, List<UUID>> trimmed =
                TrimmedIds.of(client, streams.keySet().stream().filter(this::isTrimmed).toList());
        streams.forEach((name, lines) ->
                compare(derivedIds(name, trimmed.getOrDefault(name, List.of())), lines));
    }

    private Overlap overlap(InputMark mark) {
        return overlaps.computeIfAbsent(mark, Overlap::new);
    }

    private boolean isTrimmed(Name name) {
        try {
            return client.range(name.stream, name.partitionKey).firstVersion() > 0;
        } catch (InvalidRequestException | IllegalArgumentException _) {
            return false;
        }
    }

    private List<UUID> derivedIds(Name name, List<UUID> trimmed) {
        try (Stream<RecordedEvent> events =
                client.read(Source.stream(name.stream, name.partitionKey)).stream()) {
            return Stream.concat(trimmed.stream(), events.map(RecordedEvent::id))
                    .filter(id -> id.version() == DERIVED_ID_VERSION)
                    .toList();
        } catch (InvalidRequestException | IllegalArgumentException _) {
            // The append refuses the name, too, and its error has the line.
            return List.of();
        }
    }

    /// @param lines the input's events for the stream, by the content of their ids
    private void compare(List<UUID> stored, Map<UUID, InputEvent> lines) {
        for (UUID id : stored) {
            InputEvent line = lines.get(InputMark.content(id));
            if (line != null && line.isAnonymous()) {
                overlap(markOf(id, line));
            }
        }
        overlaps.values().forEach(each -> each.trailing = 0);
        for (UUID id : stored) {
            InputEvent line = lines.get(InputMark.content(id));
            if (line == null) {
                // An unmarked id cannot be told from one with an unknown mark.
                Overlap overlap = overlaps.getOrDefault(InputMark.of(id), overlap(InputMark.NONE));
                overlap.others++;
                overlap.trailing++;
            } else if (line.isAnonymous()) {
                Overlap overlap = overlap(markOf(id, line));
                overlap.shared++;
                overlap.firstShared = Math.min(overlap.firstShared, line.number());
                overlap.passed += overlap.trailing;
                overlap.trailing = 0;
            }
        }
    }

    private static InputMark markOf(UUID stored, InputEvent line) {
        return stored.equals(line.event().id()) ? InputMark.NONE : InputMark.of(stored);
    }

    /// {@return the mark of the earlier input that this one repeats; else its own}
    ///
    /// @param isRepeat whether the user says that it repeats one, under whatever name
    /// @throws UserError if that cannot be told
    InputMark choose(boolean isRepeat, String inputName) {
        List<Overlap> found = new ArrayList<>(overlaps.values());
        found.removeIf(each -> each.shared == 0);
        found.sort(
                Comparator.<Overlap>comparingLong(each -> -each.shared)
                        .thenComparingLong(each -> each.others));
        Optional<Overlap> repeated =
                found.stream().filter(each -> isRepeat || isClearlySame(each)).findFirst();
        for (Overlap other : found) {
            if (repeated.isEmpty() && mayBeSame(other)) {
                throw ambiguous(
                        inputName,
                        other,
                        "add --new-input NAME if this is another input, whose events are all new, or --same-input if it is the earlier one, renamed or changed");
            } else if (repeated.isPresent() && isAlsoIncluded(other, repeated.get())) {
                throw ambiguous(
                        inputName,
                        other,
                        "the input seems to join several earlier ones; remove their lines, or add --new-input NAME if its events are all new");
            }
        }
        return repeated.map(each -> each.mark).orElse(own);
    }

    private boolean isClearlySame(Overlap overlap) {
        long lost = isWholeInput ? overlap.others : overlap.passed;
        return (overlap.mark.equals(own)
                        || (overlap.mark.equals(InputMark.NONE) && hasFirst(overlap)))
                && lost * KEPT_PER_LOST_MIN <= overlap.shared
                && (2 * overlap.shared >= compared || hasLittleElse(overlap));
    }

    /// An input that begins like an earlier one, and goes on for long, may have been extended or
    /// interrupted. Or the earlier one has gone on in other streams.
    ///
    /// @return whether nearly all events that the earlier input has stored next are in this one
    private boolean hasLittleElse(Overlap overlap) {
        Set<UUID> contents =
                head.stream()
                        .map(line -> InputMark.content(line.event().id()))
                        .collect(Collectors.toSet());
        UUID firstId = overlap.mark.apply(first.event().id());
        long start =
                client.get(firstId, first.partitionKey()).map(RecordedEvent::ordinal).orElse(-1L);
        if (start < 0) {
            return false;
        }
        try (Stream<RecordedEvent> next =
                client
                        .read(Source.all())
                        .processStreams()
                        .afterOrdinal(start)
                        .limit(FOLLOWING_MAX)
                        .stream()) {
            long lost =
                    next.map(RecordedEvent::id)
                            .filter(id ->
                                    id.version() == DERIVED_ID_VERSION
                                            && overlap.mark.apply(id).equals(id))
                            .filter(id -> !contents.contains(InputMark.content(id)))
                            .count();
            return lost * KEPT_PER_LOST_MIN <= overlap.shared;
        }
    }

    /// Two inputs are clearly different if they begin differently, and each has mostly events that
    /// the other lacks.
    private boolean mayBeSame(Overlap overlap) {
        return hasFirst(overlap)
                || 2 * overlap.shared >= compared
                || overlap.shared >= overlap.others;
    }

    private boolean isAlsoIncluded(Overlap other, Overlap repeated) {
        return !other.equals(repeated)
                && other.others == 0
                && other.shared > 1
                && other.shared + repeated.shared <= compared;
    }

    private boolean hasFirst(Overlap overlap) {
        return overlap.firstShared == first.number();
    }

    private static UserError ambiguous(String inputName, Overlap overlap, String remedy) {
        return new UserError(
                "IMPORT_AMBIGUOUS",
                "%s, line %d: an earlier import has stored an equal event, and without an id or a time it may be the same one or not: %s"
                        .formatted(inputName, overlap.firstShared, remedy),
                Map.of("file", inputName, "line", overlap.firstShared));
    }
}
