package io.ridgeline.runtime.group.member;

import static io.ridgeline.runtime.group.leader.GroupRefusals.requireAtMost;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.RangePosition;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.dispatch.Dispatcher;
import io.ridgeline.runtime.group.feed.GroupPlaces;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/// Checks the messages of a member that stores its own positions. Methods throw [RefusedException].
record ResumeRequests(GroupPlaces places, Dispatcher.Positions positions, int rangeCount) {
    private static final int SEEN_MAX = 128;

    /// {@return the checks for a member, if its group allows such positions}
    static ResumeRequests of(GroupPlaces places, ConsumeRequest.Join join, GroupSettings settings) {
        Dispatcher.Positions positions = Dispatcher.Positions.NONE;
        if (join.getStoresRanges()) {
            positions = Dispatcher.Positions.RANGES;
            if (!settings.allowsPositions()) {
                throw RefusedException.invalid(
                        "join.stores_ranges",
                        "needs a shared group, or an exclusive one that stops at a failed event, unlike group "
                                + join.getGroup());
            }
        } else if (join.getStoresPosition()) {
            positions = Dispatcher.Positions.ORDINAL;
            if (settings.isShared() || !settings.allowsPositions()) {
                throw RefusedException.invalid(
                        "join.stores_position",
                        "needs an exclusive group that stops at a failed event, unlike group %s; store a version for each stream instead, or use a projection"
                                .formatted(join.getGroup()));
            }
        }
        return new ResumeRequests(places, positions, settings.ranges());
    }

    /// {@return the positions in a message} May block on other nodes.
    List<Dispatcher.Resume> parse(ConsumeRequest.Resume resume) {
        requireAtMost("resume.seen", resume.getSeenCount(), SEEN_MAX);
        requireAtMost("resume.ranges", resume.getRangesCount(), rangeCount);
        // A position from a cluster whose clock was ahead is lost history, not a wrong request.
        resume.getSeenList().forEach(seen -> places.requireKept("resume.seen", seen));
        if (positions != Dispatcher.Positions.RANGES) {
            return List.of(
                    new Dispatcher.Resume(
                            0,
                            resume.getGeneration(),
                            resume.hasAfterOrdinal()
                                    ? checked("resume.after_ordinal", resume.getAfterOrdinal())
                                    : OptionalLong.empty()));
        }
        if (resume.getRangesCount() == 0) {
            throw RefusedException.invalid("resume.ranges", "is empty, despite join.stores_ranges");
        }
        List<Dispatcher.Resume> answers = new ArrayList<>();
        for (RangePosition range : resume.getRangesList()) {
            requireAtMost("resume.ranges.range", range.getRange(), rangeCount - 1);
            answers.add(
                    new Dispatcher.Resume(
                            range.getRange(),
                            range.getGeneration(),
                            checked("resume.ranges.ordinal", range.getOrdinal())));
        }
        return answers;
    }

    private OptionalLong checked(String field, long ordinal) {
        if (ordinal < -1) {
            throw RefusedException.invalid(field, "is below -1");
        }
        places.requireNotInFuture(field, ordinal);
        return OptionalLong.of(ordinal);
    }
}
