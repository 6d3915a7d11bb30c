package io.ridgeline.engine.group.leader;

import io.ridgeline.engine.group.Attempts;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.Report;
import io.ridgeline.spi.event.StreamKey;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/// Takes the progress in one report. Checkpoints and parked streams change together, and are stored
/// together (G2).
final class ProgressUpdate {
    private final Group group;
    private final Report report;
    private final long parkedBytesMax;

    /// The ranges whose progress counts, with their new checkpoints.
    private final Map<HashRange, Long> accepted = new LinkedHashMap<>();

    /// Those of them that may go back, since a member's own position replaces the checkpoint.
    private final Set<HashRange> resumed = new HashSet<>();

    private long room;
    private boolean isChanged;
    private boolean hasLostOrigin;
    private boolean isComplete = true;

    /// @param room the number of further streams, or the bytes of events, that all groups together
    ///   may park
    /// @param parkedBytesMax the limit that the reason of a pause names
    ProgressUpdate(Group group, Report report, long room, long parkedBytesMax) {
        this.group = group;
        this.report = report;
        this.room = room;
        this.parkedBytesMax = parkedBytesMax;
    }

    /// {@return false if a stream could not be parked, so that the dispatcher must report it again}
    boolean apply() {
        boolean wasStopped = group.isStopped();
        List<Report.Progress> current = report.ranges().stream().filter(this::isCurrent).toList();
        current.forEach(this::accept);
        if (report.parked() != null && group.settings.isByEvent()) {
            isComplete = new EventOutcomes(group, accepted, room).apply(report.parked());
            isChanged = !report.parked().isEmpty();
        } else if (report.parked() != null) {
            replaceParked(report.parked());
        }
        accepted.forEach((range, after) -> {
            long next = resumed.contains(range) ? after : Math.max(range.after, after);
            isChanged |= next != range.after;
            range.after = next;
        });
        boolean isReleased = false;
        for (Report.Progress progress : current) {
            HashRange range = group.ranges.get(progress.range());
            if (accepted.containsKey(range)) {
                replaceAttempts(
                        range, report.attempts().getOrDefault(progress.range(), Attempts.NONE));
            }
            if (progress.isReleased()) {
                range.handled = accepted.containsKey(range) ? progress.handled() : List.of();
                range.free();
                isReleased = true;
            }
        }
        if (!isComplete && !group.isStopped() && group.pauseReason.isEmpty()) {
            group.pause(
                    group.settings.isByEvent()
                            ? "the parked streams and events of all groups take %d MiB, which is the limit for the heap of their leader"
                                    .formatted(parkedBytesMax >> 20)
                            : "all groups together have %d parked streams, which is the limit"
                                    .formatted(GroupLeader.PARKED_MAX));
        } else if (isReleased
                || hasLostOrigin
                || group.isStopped() != wasStopped
                || group.needsFurtherRetries()) {
            group.revise();
        } else if (isChanged) {
            group.onProgress();
        }
        return isComplete;
    }

    /// The progress of an earlier assignment is refused (G3).
    private boolean isCurrent(Report.Progress progress) {
        if (progress.range() >= group.ranges.size()) {
            return false;
        }
        HashRange range = group.ranges.get(progress.range());
        return range.owner == report.session().id() && range.generation == progress.generation();
    }

    private void accept(Report.Progress progress) {
        HashRange range = group.ranges.get(progress.range());
        if (range.hold == HashRange.Hold.VOID) {
            return;
        }
        if (progress.isResumed() && !range.isResumed) {
            range.isResumed = true;
            hasLostOrigin |= group.usesOrigin;
            group.usesOrigin = false;
            group.rewinds++;
            long passed = group.passed();
            group.replayUntil =
                    Math.max(group.replayUntil, progress.after() < passed ? passed : -1);
            resumed.add(range);
        }
        accepted.put(range, progress.after());
    }

    private void replaceAttempts(HashRange range, Attempts reported) {
        Attempts next = isComplete ? reported : reported.withoutProgress();
        isChanged |= !next.equals(range.attempts);
        range.attempts = next;
    }

    private void replaceParked(List<ParkedStream> reported) {
        ParkedStreams parked = group.parked();
        Set<StreamKey> names =
                reported.stream().map(ParkedStream::stream).collect(Collectors.toSet());
        for (ParkedStream known : List.copyOf(parked.all().values())) {
            if (isReplaceable(known) && !names.contains(known.stream())) {
                parked.remove(known.stream());
                isChanged = true;
                room++;
            }
        }
        for (ParkedStream stream : reported) {
            ParkedStream known = parked.all().get(stream.stream());
            if (known != null && isReplaceable(known)) {
                isChanged |= parked.put(stream);
            } else if (known == null && accepted.containsKey(group.rangeOf(stream))) {
                add(stream);
            }
        }
    }

    /// A report does not undo a command that its dispatcher had not seen.
    private boolean isReplaceable(ParkedStream known) {
        return accepted.containsKey(group.rangeOf(known)) && known.revision() <= report.revision();
    }

    private void add(ParkedStream stream) {
        if (room > 0 && !group.isStopped()) {
            room--;
            isChanged |= group.parked().put(stream);
        } else {
            // The checkpoint must not pass its event (G2).
            accepted.merge(group.rangeOf(stream), stream.after(), Math::min);
            isComplete = false;
        }
    }
}
