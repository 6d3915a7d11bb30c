package io.ridgeline.client.process;

import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds out whether an event that this release has no use for belongs to another one. It asks the
/// cluster at most once, so use a new object for each delivery. Not thread-safe.
final class OtherReleases {
    private final Release own;
    private final ReleaseLog.Content log;
    private final ProcessGroups groups;
    private @Nullable List<GroupStatus.Member> members;

    /// @param log as read after the delivery
    OtherReleases(Release own, ReleaseLog.Content log, ProcessGroups groups) {
        this.own = own;
        this.log = log;
        this.groups = groups;
    }

    /// Leaves an event to a release that runs, or else to one that [may come
    /// back][ReleaseLog.Content#awaitedFor]. A withdrawal never counts against a release that runs,
    /// since that may be the one which adds the input again.
    ///
    /// @throws OtherReleaseException if such a release takes the event
    void leaveIfTaken(RecordedEvent event) {
        leaveIfRunning(event, release -> release.takes(event));
        Optional<Release> awaited = log.awaitedFor(event);
        if (awaited.isPresent()) {
            throw waiting(event, remedy(event, awaited.get()));
        }
    }

    private String remedy(RecordedEvent event, Release awaited) {
        if (own.withdraws(event)) {
            return "restart this release, so that its withdrawal is the later one";
        } else if (own.inputs().containsKey(event.type())) {
            return "give up such events with withdrawPrefix(\"%s\") in the definition, or withdrawnPrefixes = \"%1$s\" in @ProcessManager"
                    .formatted(awaited.prefixAddedTo(own, event));
        }
        return "give up such events with withdraw(\"%s\") in the definition, or withdrawn = \"%1$s\" in @ProcessManager"
                .formatted(event.type());
    }

    /// Leaves one of the process's own events, which this release cannot read, to a release that
    /// runs, or else to the newest one.
    void leaveIfKnown(RecordedEvent event) {
        Predicate<Release> knows = release -> release.events().contains(event.type());
        leaveIfRunning(event, knows);
        if (log.newest().filter(knows).isPresent()) {
            throw waiting(event, "add its record to this release");
        }
    }

    private OtherReleaseException waiting(RecordedEvent event, String remedy) {
        return new OtherReleaseException(
                "process %s waits at version %d of stream %s, since only a newer release takes its type %s there, and that does not run. Deploy it again, or else %s"
                        .formatted(
                                own.process(),
                                event.version(),
                                event.stream(),
                                event.type(),
                                remedy),
                false);
    }

    /// @throws OtherReleaseException if another release runs that can deal with the event
    void leaveIfRunning(RecordedEvent event, Predicate<Release> isAble) {
        for (ReleaseLog.Registered other : log.releases()) {
            Release release = other.release();
            if (!release.equals(own) && isAble.test(release) && isRunning(release)) {
                throw new OtherReleaseException(
                        "process %s hands over to its release %s for the type %s"
                                .formatted(own.process(), release.id(), event.type()),
                        true);
            }
        }
    }

    private boolean isRunning(Release release) {
        if (members == null) {
            members = groups.members(log.router().generation());
        }
        String name = ProcessGroups.memberName(release);
        return members.stream().anyMatch(member -> member.name().startsWith(name));
    }
}
