package io.ridgeline.engine.replica;

import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.engine.log.RestoredCopy;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.spi.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A takeover of a partition in which too many replicas are [copies][RestoredCopy] for a quorum
/// (H22).
///
/// A copy may have forgotten entries and promises. So the candidate needs the promise of every
/// member that has a log, and continues the best one in a new history. Its first entry is a
/// configuration with the new storage ids and the [Fork].
final class CopyTakeover {
    private final ReplicaLog log;
    private final Map<NodeId, PollAnswer> answers;

    private CopyTakeover(ReplicaLog log, Map<NodeId, PollAnswer> answers) {
        this.log = log;
        this.answers = new TreeMap<>(answers);
    }

    /// {@return the takeover that the answers to a poll allow; null if they allow none}
    ///
    /// @param answers too few for an ordinary takeover
    static @Nullable CopyTakeover allowedBy(ReplicaLog log, Map<NodeId, PollAnswer> answers) {
        for (NodeId member : log.memberships().nodes()) {
            PollAnswer answer = answers.get(member);
            if (answer == null ? isAwaited(log, member) : !allows(log, answer)) {
                return null;
            }
        }
        boolean hasQuorum =
                log.memberships()
                        .holdsPoll((node, named) -> {
                            PollAnswer answer = answers.get(node);
                            return answer != null
                                            && RestoredCopy.descends(
                                                    answer.header().storageId(), named)
                                    ? 0
                                    : -1;
                        });
        return hasQuorum ? new CopyTakeover(log, answers) : null;
    }

    /// A log that lacks confirmed entries may not know that the copies have been readmitted.
    private static boolean allows(ReplicaLog log, PollAnswer answer) {
        return answer.gone() && answer.watermark().index() <= log.watermark().index();
    }

    /// A suspended member counts in no quorum, and its node may be off.
    private static boolean isAwaited(ReplicaLog log, NodeId member) {
        return !Member.NO_STORAGE.equals(log.memberships().confirmed().storageId(member));
    }

    /// {@return the storage ids of the replicas with a log, which are asked to promise}
    List<UUID> storageIds() {
        return answers.values().stream()
                .filter(answer -> answer.last().index() > 0)
                .map(answer -> answer.header().storageId())
                .toList();
    }

    /// {@return whether every member has promised that could have a better log}
    boolean haveAllPromised(Map<NodeId, TakeoverPromise> granted) {
        for (NodeId member : log.memberships().nodes()) {
            PollAnswer answer = answers.get(member);
            boolean mayHaveLog =
                    answer == null ? isAwaited(log, member) : answer.last().index() > 0;
            if (mayHaveLog && !granted.containsKey(member)) {
                return false;
            }
        }
        return true;
    }

    /// {@return the configuration that follows the adopted log}
    Configuration configuration(Map<NodeId, TakeoverPromise> granted) {
        Configuration next = log.memberships().latest();
        long ceiling = 0;
        for (Map.Entry<NodeId, TakeoverPromise> each : granted.entrySet()) {
            UUID named = next.storageId(each.getKey());
            UUID current = each.getValue().header().storageId();
            if (named != null && RestoredCopy.descends(current, named)) {
                next = next.readmitting(each.getKey(), current);
            }
            ceiling = Math.max(ceiling, each.getValue().ceiling());
        }
        int history = log.promises().history();
        if (!next.forks().isEmpty() && next.forks().getLast().newHistory() == history) {
            // An earlier attempt has begun this history.
            return next.withFork(next.forks().getLast());
        }
        return next.withFork(
                Fork.ofCopy(
                        history - RestoredCopy.HISTORY_STEP,
                        history,
                        log.nextSequence() - 1,
                        RestoredCopy.millisOf(ceiling),
                        false));
    }
}
