package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.ServerFaultException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/// Lists and retires the projections of a cluster, whichever application runs them, and waits for
/// them to handle erasures. It needs no access to the projections' databases. Thread-safe.
///
/// Methods block, and throw [ProjectionException] or [RidgelineException]. A user who is limited to
/// some streams sees only the projections within these.
public final class Projections {
    private final RidgelineClient client;

    private Projections(RidgelineClient client) {
        this.client = client;
    }

    /// {@return the commands for the projections in a client's cluster}
    public static Projections of(RidgelineClient client) {
        return new Projections(client);
    }

    /// {@return all versions of projections that are not retired, sorted by name and version}
    public List<ProjectionVersion> list() {
        return client.groups().list().stream()
                .flatMap(group -> ProjectionVersion.of(group).stream())
                .sorted(
                        Comparator.comparing(ProjectionVersion::name)
                                .thenComparingInt(ProjectionVersion::version))
                .toList();
    }

    /// {@return one version of a projection}
    ///
    /// @throws RidgelineException with [ErrorCode#NOT_FOUND] if the version has no consumer group
    /// @throws ProjectionException with [ErrorCode#NOT_FOUND] if the group of that name belongs to
    ///   no projection
    public ProjectionVersion get(String name, int version) {
        String group = ProjectionVersion.groupOf(name, version);
        return ProjectionVersion.of(client.groups().status(group))
                .orElseThrow(() ->
                        new ProjectionException(
                                ErrorCode.NOT_FOUND,
                                "group " + group + " belongs to no projection"));
    }

    /// Retires a version of a projection for good. A running instance of another version drops its
    /// tables, and then its group is deleted. Needs the role `operator`. After an error, repeat it.
    ///
    /// @throws ProjectionException with [ErrorCode#COMMAND_REFUSED] if the version is running, if
    ///   no other one is, or if views, constraints or other objects outside its schema depend on
    ///   it, which the message lists; with [ErrorCode#TIMEOUT] if the tables are not dropped in
    ///   time. Its group then stays paused, and the tables may still be dropped
    public void retire(String name, int version, Duration timeout) {
        Deadline deadline = new Deadline(timeout);
        ProjectionVersion old = checkRetirement(name, version, false);
        if (!old.isDropped()) {
            client.groups().pause(old.group().name());
            old.mark(client, ProjectionVersion.REQUESTED);
        }
        for (ProjectionVersion now = get(name, version);
                !now.isDropped();
                now = get(name, version)) {
            if (now.isRunning() || now.refusal().isPresent()) {
                now.mark(client, "");
                client.groups().resume(now.group().name());
                throw new ProjectionException(
                        ErrorCode.COMMAND_REFUSED,
                        "cannot retire %s: %s"
                                .formatted(
                                        now,
                                        now.refusal()
                                                .orElse(
                                                        "an instance of it has started meanwhile, and goes on; stop it first")));
            } else if (!deadline.pause()) {
                throw new ProjectionException(
                        ErrorCode.TIMEOUT,
                        "no instance has dropped the tables of %s within %d ms, and its group stays paused; see the application's log, and repeat this"
                                .formatted(old, timeout.toMillis()));
            }
        }
        client.groups().delete(old.group().name(), false);
    }

    /// Retires a version of a projection for good by deleting its consumer group, and leaves its
    /// tables in place. Drop the version's schema yourself, since no later erasure reaches it.
    /// Needs the role `operator`.
    ///
    /// @throws ProjectionException with [ErrorCode#COMMAND_REFUSED] if the version is running
    public void retireKeepingTables(String name, int version) {
        client.groups().delete(notRunning(name, version).group().name(), false);
    }

    /// Checks that a version of a projection can be retired, without changing anything.
    ///
    /// @return the version
    /// @throws ProjectionException with [ErrorCode#COMMAND_REFUSED] if the version is running, or
    ///   if its tables are to be dropped and no other version is running
    public ProjectionVersion checkRetirement(String name, int version, boolean keepsTables) {
        ProjectionVersion old = notRunning(name, version);
        if (!keepsTables
                && !old.isDropped()
                && list().stream()
                        .noneMatch(other -> other.name().equals(name) && other.isRunning())) {
            throw new ProjectionException(
                    ErrorCode.COMMAND_REFUSED,
                    "cannot retire %s: no other version is running that could drop its tables; start one, or keep the tables and drop them yourself"
                            .formatted(old));
        }
        return old;
    }

    private ProjectionVersion notRunning(String name, int version) {
        ProjectionVersion found = get(name, version);
        if (found.isRunning()) {
            throw new ProjectionException(
                    ErrorCode.COMMAND_REFUSED,
                    "cannot retire %s: it is running; stop its instances first".formatted(found));
        }
        return found;
    }

    /// Waits until every version of every projection has handled the notices of all erasures that
    /// were acknowledged before the call, except for versions that [ignore
    /// them][ProjectionBuilder#ignoreErasures].
    ///
    /// @return the versions that it has waited for
    /// @throws ProjectionException naming the version: with [ErrorCode#GROUP_BLOCKED] at once if it
    ///   is neither running nor retired, if a notice is in a parked stream, or if it is stopped or
    ///   paused; with [ErrorCode#TIMEOUT] after the timeout
    public List<ProjectionVersion> awaitErasures(Duration timeout) {
        Deadline deadline = new Deadline(timeout);
        List<ProjectionVersion> versions =
                list().stream()
                        .filter(each -> each.group().hasErasureNotices() && !each.isDropped())
                        .toList();
        new ErasureWait(client, versions).await(deadline);
        return versions;
    }

    /// {@return whether the same call may succeed later, without an operator}
    static boolean mayPass(RidgelineException failure) {
        return failure instanceof IndeterminateException
                || failure instanceof ServerFaultException
                || (failure instanceof RefusedException
                        && failure.code() != ErrorCode.COMMAND_REFUSED);
    }
}
