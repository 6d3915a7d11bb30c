package io.ridgeline.runtime.group.leader;

import io.ridgeline.api.v1.AwaitGroupRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// One term of this node as the leader: the engine's state, and the callers that wait for the end
/// of a turn. For the leader's thread.
final class LeaderTerm implements GroupLeader.Host {
    private record Unanswered(
            LeaderRequest request,
            LeaderRequest.Answer answer,
            Consumer<LeaderRequest.Answer> reply) {}

    private final NodeContext context;
    private final GroupStream stream;
    private final BiConsumer<NodeId, Directive> directives;
    private final LagMonitor lags;
    private final GroupStatuses statuses;
    private final GroupAwaits awaits = new GroupAwaits();
    private final GroupLeader leader;
    private final ParkedErrors errors;
    private final ParkedErrorTrimmer errorTrimmer;
    private final DefinitionMemory definitions;
    private final MemoryShare parked;
    private final List<Unanswered> unanswered = new ArrayList<>();

    /// With whether a search might get further than the last one.
    private final Map<Group, Boolean> changed = new LinkedHashMap<>();

    private long parkedBytes;
    private boolean mayHaveAppended;
    private boolean isClosed;

    /// Loads the groups. The first turn must end before anything is passed.
    ///
    /// @param turns runs a task in the next turn
    /// @throws RefusedException if they cannot be read
    LeaderTerm(
            LeaderDependencies node,
            GroupStream stream,
            Executor turns,
            BiConsumer<NodeId, Directive> directives) {
        context = node.context();
        this.stream = stream;
        this.directives = directives;
        errors = new ParkedErrors(context);
        errorTrimmer = new ParkedErrorTrimmer(context, node.reads(), stream.history());
        parked = node.memory().share(MemoryUse.PARKED);
        lags =
                new LagMonitor(
                        node,
                        task ->
                                turns.execute(() -> {
                                    if (!isClosed) {
                                        task.run();
                                    }
                                }));
        statuses = new GroupStatuses(context, lags);
        leader = stream.load(this);
        definitions = new DefinitionMemory(node.memory().share(MemoryUse.GROUP_DEFINITIONS));
        // A definition that cannot be parsed must not leave others counted.
        leader.groups().values().stream()
                .collect(Collectors.toMap(Group::name, group -> lags.of(group).selection))
                .forEach(definitions::addStored);
    }

    void onReport(NodeId from, Report report) {
        if (report.isLeaving() || isAdmitted(report)) {
            leader.onReport(from, errors.extract(report), System.nanoTime());
        } else {
            // The member keeps its streams until it has left, or its lease has ended (G1).
            send(from, new Directive.Removed(report.session().id(), false));
        }
    }

    /// The member's node has checked this when it joined, but the access may have changed since.
    private boolean isAdmitted(Report report) {
        Group group = leader.groups().get(report.session().group());
        return group == null
                || group.access().isOpen()
                || group.access().admits(GroupStatuses.profileOf(report.activity()).getUser());
    }

    void onRequest(LeaderRequest request, Consumer<LeaderRequest.Answer> reply) {
        leader.requireConfirmation();
        GroupCommands commands = new GroupCommands(leader, statuses, definitions, request);
        try {
            if (request.kind() == LeaderRequest.Kind.AWAIT) {
                Group group = commands.group(request.as(AwaitGroupRequest.parser()).getGroup());
                raiseClock(request.write().ordinal());
                awaits.add(group, request.write(), reply);
                changed.put(group, true);
            } else {
                unanswered.add(new Unanswered(request, commands.run(), reply));
            }
        } catch (RefusedException e) {
            unanswered.add(
                    new Unanswered(request, LeaderRequest.Answer.refused(e.refusal()), reply));
        }
    }

    /// @param isSecond whether a second has passed since this was last true
    void onTimer(boolean isSecond) {
        long now = System.nanoTime();
        leader.onTimer(now);
        lags.onTimer(now, isSecond);
        awaits.onTimer(now);
        if (isSecond) {
            countParked(leader.parkedBytes());
        }
    }

    private void countParked(long bytes) {
        parked.take(bytes - parkedBytes);
        parkedBytes = bytes;
    }

    /// Stores the changes, and then answers.
    ///
    /// @throws RefusedException if the term must end
    void endTurn() {
        errors.awaitStored();
        for (GroupLeader.Write write; (write = leader.nextWrite(System.nanoTime())) != null; ) {
            boolean hadAppended = mayHaveAppended;
            mayHaveAppended |= write.event() != null;
            if (!stream.write(write)) {
                mayHaveAppended = hadAppended;
                throw RefusedException.of(
                        ErrorCode.NOT_READY, "another node has led the groups in the meantime");
            }
            leader.onWritten(System.nanoTime());
        }
        mayHaveAppended = false;
        leader.flush(System.nanoTime());
        unanswered.forEach(each -> each.reply().accept(each.answer()));
        unanswered.clear();
        changed.forEach((group, needsSearch) -> {
            if (exists(group) && awaits.answer(group) && needsSearch) {
                lags.onAwaited(group);
            }
        });
        changed.clear();
        lags.search();
        errorTrimmer.trimIfDue(leader.groups().values());
    }

    private boolean exists(Group group) {
        return group.equals(leader.groups().get(group.name()));
    }

    List<GroupStatus> statuses() {
        return leader.groups().values().stream().map(statuses::summary).toList();
    }

    /// Ends the term, and tells the callers why.
    void close(String reason) {
        isClosed = true;
        for (Unanswered each : unanswered) {
            boolean isUnknown = mayHaveAppended && each.request().kind().isUnsafeToRepeat();
            each.reply()
                    .accept(
                            LeaderRequest.Answer.refused(
                                    isUnknown
                                            ? GroupStream.UNKNOWN
                                            : Refusal.of(ErrorCode.NOT_READY, reason)));
        }
        awaits.close();
        lags.close();
        definitions.close();
        countParked(0);
    }

    @Override
    public int firstRange(GroupSettings settings) {
        GroupDefinition events = GroupSelection.definitionOf(settings);
        return events.getStream().isEmpty()
                ? 0
                : settings.rangeOf(new StreamKey(events.getPartitionKey(), events.getStream()), 0);
    }

    @Override
    public long parkedBytesMax() {
        return parked.limitBytes();
    }

    @Override
    public long micros() {
        return Ordinals.toMicros(context.time().clock().now());
    }

    @Override
    public void raiseClock(long ordinal) {
        context.time().clock().raise(ordinal);
    }

    @Override
    public void send(NodeId to, Directive directive) {
        directives.accept(to, directive);
    }

    @Override
    public void onChanged(Group group) {
        if (exists(group)) {
            changed.merge(group, lags.onChanged(group), Boolean::logicalOr);
        } else {
            lags.onDeleted(group);
        }
    }
}
