package io.ridgeline.client.process;

import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import java.util.List;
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

    /// Leaves an event to a release that runs, or else to the newest one, which may come back. An
    /// older release that has stopped has no claim: its input was withdrawn.
    ///
    /// @throws OtherReleaseException if such a release takes the event
    void leaveIfTaken(RecordedEvent event) {
        if (!own.withdrawn().contains(event.type())) {
            leaveIfAble(
                    event,
                    release -> release.takes(event),
                    "give up such events with withdraw(\"%s\") in the definition, or withdrawn = \"%1$s\" in @ProcessManager"
                            .formatted(event.type()));
        }
    }

    /// Leaves one of the process's own events, which this release cannot read, in the same way.
    void leaveIfKnown(RecordedEvent event) {
        leaveIfAble(
                event,
                release -> release.events().contains(event.type()),
                "add its record to this release");
    }

    private void leaveIfAble(RecordedEvent event, Predicate<Release> isAble, String remedy) {
        leaveIfRunning(event, isAble);
        if (log.newest().filter(isAble).isPresent()) {
            throw new OtherReleaseException(
                    "process %s waits at version %d of stream %s, since only a newer release takes its type %s, and that does not run. Deploy it again, or else %s"
                            .formatted(
                                    own.process(),
                                    event.version(),
                                    event.stream(),
                                    event.type(),
                                    remedy),
                    false);
        }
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
