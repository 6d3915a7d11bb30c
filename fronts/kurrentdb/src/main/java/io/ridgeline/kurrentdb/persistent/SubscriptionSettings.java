package io.ridgeline.kurrentdb.persistent;

import com.google.protobuf.InvalidProtocolBufferException;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.CreateReq;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.SubscriptionInfo;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.GroupAffinity;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupMemberStatus;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.api.v1.GroupState;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.RetryPolicy;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.Base64;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The settings of a persistent subscription. Its group keeps them in a label, in the form that
/// clients get back.
///
/// @param info only the names and the settings are set
record SubscriptionSettings(SubscriptionInfo info) {
    private static final String LABEL = GroupSelection.KURRENTDB_LABEL;

    /// The start in the last update. [#LABEL] keeps the original one.
    private static final String SHOWN_START_LABEL = LABEL + ".start";

    private static final String SINGLE = "DispatchToSingle";
    private static final String ROUND_ROBIN = "RoundRobin";
    private static final String PINNED = "Pinned";

    /// Served by a single active consumer, because groups cannot route by metadata.
    private static final String BY_CORRELATION = "PinnedByCorrelation";

    private static final Set<String> STRATEGIES =
            Set.of(SINGLE, ROUND_ROBIN, PINNED, BY_CORRELATION);
    private static final long TICKS_PER_MILLI = 10_000;
    private static final int DEFAULT_TIMEOUT_MILLIS = 30_000;

    /// The limits of a group's retry policy.
    private static final int ATTEMPTS_MAX = 1_000_000;

    private static final int PARKED_MAX = 1_000;

    /// {@return the settings in a request}
    ///
    /// @param start the first event, as clients print it
    /// @throws RefusedException if a group cannot do what they ask for
    @SuppressWarnings("deprecation") // Most clients send the strategy only in its old form.
    static SubscriptionSettings of(SubscriptionName name, CreateReq.Settings given, String start) {
        String strategy =
                given.getConsumerStrategy().isEmpty()
                        ? given.getNamedConsumerStrategy().name()
                        : given.getConsumerStrategy();
        if (!STRATEGIES.contains(strategy)) {
            throw RefusedException.invalid(
                    "consumer_strategy",
                    "is unknown; use Pinned, PinnedByCorrelation, RoundRobin or DispatchToSingle instead of "
                            + strategy);
        } else if (given.getMaxRetryCount() < 0) {
            throw RefusedException.invalid("max_retry_count", "is negative");
        }
        return new SubscriptionSettings(
                SubscriptionInfo.newBuilder()
                        .setEventSource(name.stream())
                        .setGroupName(name.group())
                        .setStartFrom(start)
                        .setNamedConsumerStrategy(strategy)
                        .setMaxRetryCount(Math.min(given.getMaxRetryCount(), ATTEMPTS_MAX - 1))
                        .setMaxSubscriberCount(given.getMaxSubscriberCount())
                        .setMessageTimeoutMilliseconds(
                                millis(given.getMessageTimeoutMs(), given.getMessageTimeoutTicks()))
                        .setCheckPointAfterMilliseconds(
                                millis(
                                        given.getCheckpointAfterMs(),
                                        given.getCheckpointAfterTicks()))
                        .setMinCheckPointCount(given.getMinCheckpointCount())
                        .setMaxCheckPointCount(given.getMaxCheckpointCount())
                        .setResolveLinkTos(given.getResolveLinks())
                        .setExtraStatistics(given.getExtraStatistics())
                        .setLiveBufferSize(given.getLiveBufferSize())
                        .setBufferSize(given.getHistoryBufferSize())
                        .setReadBatchSize(given.getReadBatchSize())
                        .build());
    }

    /// A request has only one of the two.
    private static int millis(int millis, long ticks) {
        return Math.clamp(millis + ticks / TICKS_PER_MILLI, 0, Integer.MAX_VALUE);
    }

    /// {@return the settings of a group} One that was created in another way is a subscription to
    /// `$all`.
    static SubscriptionSettings of(GroupStatus group) {
        SubscriptionInfo stored = stored(group);
        SubscriptionInfo.Builder info =
                stored != null
                        ? stored.toBuilder()
                        : SubscriptionInfo.newBuilder()
                                .setEventSource(SubscriptionName.ALL)
                                .setGroupName(group.getName())
                                .setStartFrom(position(0))
                                .setMessageTimeoutMilliseconds(DEFAULT_TIMEOUT_MILLIS)
                                .setNamedConsumerStrategy(strategyOf(group.getDefinition()));
        return new SubscriptionSettings(
                info.setMaxRetryCount(group.getRetries().getAttempts() - 1).build());
    }

    private static String strategyOf(GroupDefinition group) {
        if (group.getMode() == GroupMode.GROUP_MODE_SHARED
                || group.getAffinity() == GroupAffinity.GROUP_AFFINITY_STREAM) {
            return PINNED;
        }
        return group.getMode() == GroupMode.GROUP_MODE_BY_EVENT
                        && group.getAffinity() != GroupAffinity.GROUP_AFFINITY_ALL
                ? ROUND_ROBIN
                : SINGLE;
    }

    static boolean isWorkQueue(GroupStatus group) {
        return group.getDefinition().getMode() == GroupMode.GROUP_MODE_BY_EVENT;
    }

    private static @Nullable SubscriptionInfo stored(GroupStatus group) {
        String label = group.getDefinition().getLabelsMap().get(LABEL);
        try {
            return label == null
                    ? null
                    : SubscriptionInfo.parseFrom(Base64.getDecoder().decode(label));
        } catch (InvalidProtocolBufferException | IllegalArgumentException _) {
            // Another application uses the label.
            return null;
        }
    }

    /// {@return an ordinal as a position in `$all`}
    static String position(long ordinal) {
        return "C:" + ordinal + "/P:" + ordinal;
    }

    SubscriptionName name() {
        return new SubscriptionName(info.getEventSource(), info.getGroupName());
    }

    /// {@return the mode of a group that keeps the order of streams} One stream has one consumer at
    /// a time under every strategy.
    GroupMode mode() {
        return (name().isToAll() || name().links().isPresent())
                        && affinity() != GroupAffinity.GROUP_AFFINITY_ALL
                ? GroupMode.GROUP_MODE_SHARED
                : GroupMode.GROUP_MODE_EXCLUSIVE;
    }

    boolean isRoundRobin() {
        return info.getNamedConsumerStrategy().equals(ROUND_ROBIN);
    }

    private GroupAffinity affinity() {
        return switch (info.getNamedConsumerStrategy()) {
            case PINNED -> GroupAffinity.GROUP_AFFINITY_STREAM;
            case SINGLE, BY_CORRELATION -> GroupAffinity.GROUP_AFFINITY_ALL;
            default -> GroupAffinity.GROUP_AFFINITY_UNSPECIFIED;
        };
    }

    /// {@return the lowest revision to send, until the group is reset; 0 if its origin has that}
    ///
    /// It matters only for a start beyond the end: of a category or type, whose links only this
    /// front counts, or of a stream in a subscription that release 0.4 has created.
    long firstRevision(GroupDefinition group) {
        String start = info.getStartFrom();
        boolean isInOrigin = group.containsLabels(GroupSelection.FIRST_VERSION_LABEL);
        return !isInOrigin && start.matches("[0-9]{1,18}") ? Long.parseLong(start) : 0;
    }

    /// {@return a request that gives a group these settings} As in KurrentDB, retries follow at
    /// once, and parked events stop no others.
    ///
    /// @param events the definition without mode and label
    CreateGroupRequest.Builder toRequest(GroupDefinition events, boolean isWorkQueue) {
        return CreateGroupRequest.newBuilder()
                .setGroup(name().groupName())
                .setDefinition(
                        events.toBuilder()
                                .setMode(isWorkQueue ? GroupMode.GROUP_MODE_BY_EVENT : mode())
                                .setAffinity(
                                        isWorkQueue
                                                ? affinity()
                                                : GroupAffinity.GROUP_AFFINITY_UNSPECIFIED)
                                .putLabels(
                                        LABEL,
                                        Base64.getEncoder().encodeToString(info.toByteArray())))
                .setRetries(
                        RetryPolicy.newBuilder()
                                .setAttempts(info.getMaxRetryCount() + 1)
                                .setBackoffMillis(1)
                                .setParkedMax(isWorkQueue ? 0 : PARKED_MAX));
    }

    /// {@return a definition for which [#describe] reports another start}
    static GroupDefinition showingStart(GroupDefinition definition, String start) {
        return definition.toBuilder().putLabels(SHOWN_START_LABEL, start).build();
    }

    /// {@return the settings, with the state of their group}
    SubscriptionInfo describe(GroupStatus group) {
        SubscriptionInfo.Builder described =
                info.toBuilder()
                        .setStartFrom(
                                group.getDefinition()
                                        .getLabelsOrDefault(SHOWN_START_LABEL, info.getStartFrom()))
                        .setStatus(statusOf(group))
                        .setAveragePerSecond((int) Math.round(group.getEventsPerSecond()))
                        .setTotalItems(group.getHandledEvents())
                        .setParkedMessageCount(group.getParkedStreams())
                        .setRetryBufferCount(group.getRetryingStreams())
                        .setReadBufferCount(
                                Math.clamp(
                                        group.getLagEvents() - group.getParkedEvents(),
                                        0,
                                        Integer.MAX_VALUE));
        if (name().isToAll() && group.getCheckpointOrdinal() >= 0) {
            described.setLastCheckpointedEventPosition(position(group.getCheckpointOrdinal()));
        }
        int inFlight = 0;
        for (GroupMemberStatus member : group.getMembersList()) {
            inFlight += member.getEventsInFlight();
            described.addConnections(ConsumerInfo.of(member, info.getExtraStatistics()));
        }
        return described
                .setTotalInFlightMessages(inFlight)
                .setOutstandingMessagesCount(inFlight)
                .build();
    }

    private static String statusOf(GroupStatus group) {
        if (group.getState() == GroupState.GROUP_STATE_PAUSED) {
            return "Paused";
        } else if (group.getState() == GroupState.GROUP_STATE_STOPPED) {
            return "Stopped";
        }
        return group.getLagEvents() > group.getParkedEvents() ? "Behind" : "Live";
    }
}
