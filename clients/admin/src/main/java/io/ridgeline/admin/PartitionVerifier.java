package io.ridgeline.admin;

import io.ridgeline.admin.PartitionReport.State;
import io.ridgeline.api.v1.VerifyCursor;
import io.ridgeline.api.v1.VerifyReplicaRequest;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Verifies the replicas of one partition range by range, and compares the digests of each range.
/// Every replica is verified up to its watermark at the start, so no coordinator is needed.
final class PartitionVerifier {
    private static final int RANGE_ENTRIES = 1_024;
    private static final int PROBLEMS_MAX = 10;

    private final int partition;
    private final boolean dryRun;
    private final BiFunction<String, VerifyReplicaRequest, VerifyReplicaResponse> call;
    private final List<Replica> replicas = new ArrayList<>();
    private long comparedEntries;

    /// Whether all replicas can compute digests that do not depend on what they have purged.
    private boolean purgedDigest = true;

    /// @param nodes the names of the nodes with a replica
    /// @param call asks the node with a name, or throws [RidgelineException]
    PartitionVerifier(
            int partition,
            Collection<String> nodes,
            boolean dryRun,
            BiFunction<String, VerifyReplicaRequest, VerifyReplicaResponse> call) {
        this.partition = partition;
        this.dryRun = dryRun;
        this.call = call;
        nodes.forEach(node -> replicas.add(new Replica(node)));
    }

    PartitionReport run() {
        replicas.forEach(Replica::begin);
        long history = replicas.stream().mapToLong(replica -> replica.history).max().orElse(0);
        replicas.forEach(replica -> replica.requireHistory(history));
        List<Replica> active = new ArrayList<>(replicas);
        active.removeIf(Replica::isDone);
        long first = 1;
        while (!active.isEmpty()) {
            long last = first + RANGE_ENTRIES - 1;
            for (Replica replica : active) {
                last = Math.min(last, replica.lastIndex);
            }
            compare(active, first, last);
            active.removeIf(Replica::isDone);
            first = last + 1;
        }
        return new PartitionReport(
                partition, comparedEntries, replicas.stream().map(Replica::report).toList());
    }

    private void compare(List<Replica> active, long first, long last) {
        Map<Replica, Long> digests = new LinkedHashMap<>();
        for (Replica replica : active) {
            replica.verifyThrough(last).ifPresent(digest -> digests.put(replica, digest));
        }
        if (digests.size() > 1) {
            comparedEntries += last - first + 1;
        }
        Predicate<Long> hasMajority =
                digest -> 2 * Collections.frequency(digests.values(), digest) > digests.size();
        boolean isDecided = digests.values().stream().anyMatch(hasMajority);
        digests.forEach((replica, digest) -> {
            if (!hasMajority.test(digest)) {
                replica.add(
                        State.DIFFERENT,
                        "differs from other replicas within entries " + first + " to " + last,
                        isDecided
                                ? replica.rebuild()
                                : "no majority of the replicas agrees; compare their events, and only if this one is wrong, "
                                        + replica.rebuild());
            }
        });
    }

    /// The progress and the findings of one replica.
    private final class Replica {
        private final String node;
        private final List<String> problems = new ArrayList<>();
        private VerifyCursor cursor = VerifyCursor.getDefaultInstance();

        /// The last index to verify; 0 once the verification is given up.
        private long lastIndex;

        private long history;
        private long damagedEntries;
        private long repairedEntries;
        private State state = State.INTACT;
        private String nextStep = "";

        Replica(String node) {
            this.node = node;
        }

        void begin() {
            VerifyReplicaResponse found = ask(0);
            if (found != null) {
                lastIndex = found.getConfirmedIndex();
                purgedDigest &= found.getKnowsPurgedDigest();
                history = Integer.toUnsignedLong(found.getHistory());
            }
        }

        void requireHistory(long newest) {
            if (!isDone() && history < newest) {
                lastIndex = 0;
                add(
                        State.DIFFERENT,
                        "has history " + history + " instead of " + newest,
                        command("rejoin", " --node " + node + " --export FILE"));
            }
        }

        boolean isDone() {
            return cursor.getIndex() >= lastIndex;
        }

        /// {@return the digest of the next entries; empty unless all of them were read}
        OptionalLong verifyThrough(long last) {
            long damagedBefore = damagedEntries;
            long digest = 0;
            while (cursor.getIndex() < last) {
                VerifyReplicaResponse found = ask(last);
                if (found == null) {
                    return OptionalLong.empty();
                }
                digest += found.getDigest();
            }
            return damagedEntries == damagedBefore ? OptionalLong.of(digest) : OptionalLong.empty();
        }

        /// {@return the answer, whose findings are noted; null if there is none}
        private @Nullable VerifyReplicaResponse ask(long last) {
            VerifyReplicaResponse found;
            try {
                found =
                        call.apply(
                                node,
                                VerifyReplicaRequest.newBuilder()
                                        .setPartition(partition)
                                        .setAfter(cursor)
                                        .setLastIndex(last)
                                        .setDryRun(dryRun)
                                        .setPurgedDigest(purgedDigest && last > 0)
                                        .build());
            } catch (AccessDeniedException e) {
                throw e;
            } catch (RidgelineException e) {
                lastIndex = 0;
                String problem = String.valueOf(e.getMessage());
                if (e.code() == ErrorCode.DAMAGED) {
                    add(State.DAMAGED, problem, restart());
                } else {
                    add(
                            State.UNVERIFIED,
                            problem,
                            "once " + node + " is ready, " + command("verify", ""));
                }
                return null;
            }
            cursor = found.getCursor();
            repairedEntries += found.getRepairedEntries();
            damagedEntries += found.getDamagedIndexesCount();
            for (long index : found.getDamagedIndexesList()) {
                add(
                        State.DAMAGED,
                        "entry " + index + " is damaged",
                        dryRun && replicas.size() > 1
                                ? command("verify", "") + " to repair it"
                                : rebuild());
            }
            found.getProblemsList().forEach(problem -> add(State.DAMAGED, problem, restart()));
            return found;
        }

        private String restart() {
            return "restart " + node + "; if the problem remains, " + rebuild();
        }

        String rebuild() {
            return replicas.size() > 1
                    ? command("rebuild", " --node " + node)
                    : "stop " + node + ", and run 'ridgeline storage repair --dry-run' there";
        }

        private String command(String name, String options) {
            return "run 'ridgeline partition "
                    + name
                    + " "
                    + Integer.toUnsignedString(partition)
                    + options
                    + "'";
        }

        void add(State found, String problem, String advice) {
            boolean isWorse = found.compareTo(state) > 0;
            if (isWorse) {
                state = found;
                nextStep = advice;
            }
            if (isWorse || problems.size() < PROBLEMS_MAX) {
                problems.add(problem);
            }
        }

        PartitionReport.Replica report() {
            return new PartitionReport.Replica(
                    node,
                    state == State.INTACT && repairedEntries > 0 ? State.REPAIRED : state,
                    cursor.getIndex(),
                    damagedEntries,
                    repairedEntries,
                    problems,
                    nextStep);
        }
    }
}
