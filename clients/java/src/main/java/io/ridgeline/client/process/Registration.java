package io.ridgeline.client.process;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.internal.Loggers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Registers a release, and sees to it that the router's group selects its inputs. The filter of a
/// group never changes, so a further prefix needs a new *generation*: a group that continues at the
/// checkpoint of the last one. Each step is safe to repeat, also in several copies at once.
///
/// @param knownTypes the types of the sealed interfaces to which the release's inputs belong
/// @param from the start of a process without a history
record Registration(
        RidgelineClient client,
        Release release,
        Set<String> knownTypes,
        GroupStart from,
        ReleaseLog log,
        ResumePoints history) {
    private static final System.Logger LOG = Loggers.PROCESSES;

    /// {@return the generations of the router that have a group}
    ///
    /// @param isStart false if the runner only joins its groups again
    /// @param promisedNanos the time of a start that has returned before this registration
    /// @throws IllegalStateException if an input seems to be renamed
    NavigableSet<Integer> run(boolean isStart, OptionalLong promisedNanos) {
        ReleaseLog.Content before = log.read();
        if (before.find(release).isEmpty()) {
            // A release that may not read its inputs must not make the others wait for it.
            readInputs();
            before.newest().ifPresent(this::compareWith);
            log.register(release);
            // An ordered read makes all partitions continue above the registration's ordinal.
            readInputs();
        } else if (isStart && before.find(release).filter(before::needsRenewal).isPresent()) {
            log.register(release);
        }
        long neededAfter = Long.MAX_VALUE;
        boolean hasMissed = false;
        if (promisedNanos.isPresent()) {
            // Its commit time translates this machine's clock into the cluster's.
            AppendResult now = log.register(release);
            Instant promised =
                    now.commitTime()
                            .orElseGet(Instant::now)
                            .minusNanos(System.nanoTime() - promisedNanos.getAsLong());
            OptionalLong missed = firstMissed(promised, now.lastOrdinal());
            hasMissed = missed.isPresent();
            neededAfter = missed.orElse(now.lastOrdinal()) - 1;
        }
        while (true) {
            NavigableSet<Integer> generations = groups().routerGenerations();
            ReleaseLog.Content content = log.read();
            generations.add(content.router().generation());
            int last = generations.last();
            Optional<GroupStatus> current = groups().status(groups().router(last));
            boolean mustGoBack = hasMissed && !goesBackTo(neededAfter, content);
            if (current.filter(this::suits).isPresent() && !mustGoBack) {
                return generations;
            }
            create(current.isPresent() ? last + 1 : last, current, content, neededAfter);
        }
    }

    private ProcessGroups groups() {
        return history.groups();
    }

    private void compareWith(Release last) {
        release.requireNoRenameSince(last, knownTypes);
        SortedSet<String> dropped = new TreeSet<>(last.inputs().keySet());
        dropped.removeAll(release.inputs().keySet());
        dropped.removeAll(release.withdrawn());
        if (!dropped.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "process %s passes over the inputs %s once its last release has stopped. If you renamed a record, give it its stored type with @EventType"
                            .formatted(release.process(), dropped));
        }
    }

    private void readInputs() {
        Optional<RecordedEvent> unused = inputStreams().backward().first();
    }

    private Read inputStreams() {
        Read read = client.read(Source.all());
        release.prefixes().forEach(read::streamPrefix);
        return read;
    }

    /// {@return the ordinal of the first input since a time that a router may have passed over}
    private OptionalLong firstMissed(Instant since, long until) {
        ReleaseLog.Content content = log.read();
        int place = content.find(release).map(content.releases()::indexOf).orElse(0);
        if (place == 0 && !from.equals(GroupStart.END)) {
            return OptionalLong.empty();
        }
        long registered = content.find(release).map(it -> it.ordinal()).orElse(until);
        try (Stream<RecordedEvent> events = inputStreams().fromTime(since).stream()) {
            return events.takeWhile(event -> event.ordinal() < registered)
                    .filter(release::takes)
                    .filter(it ->
                            place == 0 || !content.releases().get(place - 1).release().takes(it))
                    .mapToLong(RecordedEvent::ordinal)
                    .findFirst();
        }
    }

    /// {@return whether the router has gone back to an ordinal since this release has registered}
    private boolean goesBackTo(long ordinal, ReleaseLog.Content content) {
        return content.router().replaysUntil() <= ordinal
                && content.find(release).stream()
                        .allMatch(it -> it.ordinal() < content.router().ordinal());
    }

    /// A member that has not registered would pass over new inputs, so it keeps its group to
    /// itself.
    private boolean suits(GroupStatus router) {
        List<String> selected = router.streamPrefixes();
        return !ProcessGroups.hasUnregisteredMember(router)
                && (selected.isEmpty()
                        || (!release.prefixes().isEmpty()
                                && selected.containsAll(
                                        Prefixes.beginningsOf(release.prefixes()))));
    }

    /// @param previous the group that it replaces; empty if that is lost, or the process is new
    /// @param neededAfter it begins after this ordinal at the latest
    private void create(
            int generation,
            Optional<GroupStatus> previous,
            ReleaseLog.Content content,
            long neededAfter) {
        long beginning = content.releases().get(0).ordinal();
        OptionalLong after =
                previous.filter(it -> it.retryingStreams() == 0)
                        .map(it -> OptionalLong.of(groups().handledUntil(it)))
                        .orElseGet(() -> history.ofRouter(beginning));
        GroupStart start =
                after.isEmpty() && !from.equals(GroupStart.END)
                        ? from
                        : ResumePoints.after(Math.min(after.orElse(beginning), neededAfter));
        Group group = client.group(groups().router(generation)).exclusive().from(start);
        List<List<String>> wanted = new ArrayList<>(List.of(release.prefixes()));
        content.newest().ifPresent(it -> wanted.add(it.prefixes()));
        previous.ifPresent(it -> {
            wanted.add(it.streamPrefixes().stream().map(Prefixes::of).toList());
            group.attempts(it.attempts());
        });
        if (wanted.stream().noneMatch(List::isEmpty)) {
            wanted.add(List.of(history.streams().eventsPrefix()));
            wanted.stream().flatMap(List::stream).sorted().distinct().forEach(group::streamPrefix);
        }
        log.announceRouter(generation, neededAfter);
        try {
            group.create();
        } catch (RidgelineException e) {
            // Another release may have created it with other prefixes.
            if (e.code() != ErrorCode.COMMAND_REFUSED
                    || groups().status(groups().router(generation)).isEmpty()) {
                throw e;
            }
        }
    }
}
