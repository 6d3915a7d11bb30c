package io.ridgeline.client;

import com.google.protobuf.TextFormat;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupMemberStatus;
import io.ridgeline.api.v1.GroupMode;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// The status of a consumer group, as the node that leads it has reported it. The lag is measured
/// about once a second.
public final class GroupStatus {
    /// Whether a consumer group delivers events, and if not, why.
    ///
    /// This type may grow in later releases.
    public enum State {
        /// The group delivers events.
        RUNNING,
        /// No member is connected.
        NO_MEMBERS,
        /// The group is paused, and waits for [Groups#resume].
        PAUSED,
        /// The group has reached its limit of parked streams, and continues when one is retried or
        /// skipped.
        STOPPED,
        /// The server has reported a state that this release of the client does not know.
        UNKNOWN
    }

    private final io.ridgeline.api.v1.GroupStatus message;

    GroupStatus(io.ridgeline.api.v1.GroupStatus message) {
        this.message = message;
    }

    /// {@return whether the group delivers events, and if not, why}
    public State state() {
        return switch (message.getState()) {
            case GROUP_STATE_RUNNING -> State.RUNNING;
            case GROUP_STATE_NO_MEMBERS -> State.NO_MEMBERS;
            case GROUP_STATE_PAUSED -> State.PAUSED;
            case GROUP_STATE_STOPPED -> State.STOPPED;
            case GROUP_STATE_UNSPECIFIED, UNRECOGNIZED -> State.UNKNOWN;
        };
    }

    /// {@return the source of the group's events: a stream, a partition key, or all events}
    public Source source() {
        GroupDefinition definition = message.getDefinition();
        if (!definition.getStream().isEmpty()) {
            String key = definition.getPartitionKey();
            return Source.stream(
                    definition.getStream(), key.equals(definition.getStream()) ? "" : key);
        }
        return definition.getPartitionKey().isEmpty()
                ? Source.all()
                : Source.key(definition.getPartitionKey());
    }

    private Filter filter() {
        return message.getDefinition().getFilter();
    }

    /// {@return the name of the group}
    public String name() {
        return message.getName();
    }

    /// {@return the user to whom the group belongs; empty if it is open to all readers}
    public String owner() {
        return message.getOwner();
    }

    /// {@return the other users who may join the group, sorted}
    public List<String> grants() {
        return List.copyOf(message.getGrantsList());
    }

    /// {@return whether the group is [shared][Group#shared], and so neither exclusive nor a work
    /// queue}
    public boolean isShared() {
        return message.getDefinition().getMode() == GroupMode.GROUP_MODE_SHARED;
    }

    /// {@return whether the group is a [work queue][Group#byEvent]} Its counts of parked and
    /// retrying streams are then counts of events.
    public boolean isByEvent() {
        return message.getDefinition().getMode() == GroupMode.GROUP_MODE_BY_EVENT;
    }

    /// {@return the affinity of a work queue; empty for other groups, and for an affinity that this
    /// release does not know}
    public Optional<GroupAffinity> affinity() {
        return switch (message.getDefinition().getAffinity()) {
            case GROUP_AFFINITY_UNSPECIFIED ->
                    isByEvent() ? Optional.of(GroupAffinity.NONE) : Optional.empty();
            case GROUP_AFFINITY_STREAM -> Optional.of(GroupAffinity.STREAM);
            case GROUP_AFFINITY_ALL -> Optional.of(GroupAffinity.ALL);
            case UNRECOGNIZED -> Optional.empty();
        };
    }

    /// {@return the stream prefixes of the group's filter}
    public List<String> streamPrefixes() {
        return List.copyOf(filter().getStreamPrefixesList());
    }

    /// {@return the event types of the group's filter}
    public List<String> types() {
        return List.copyOf(filter().getTypesList());
    }

    /// {@return the tags of the group's filter}
    public List<Tag> tags() {
        return filter().getTagsList().stream()
                .map(tag -> new Tag(tag.getKey(), tag.getValue()))
                .toList();
    }

    /// {@return the regular expression that stream names must match to pass the group's filter;
    /// empty for any}
    public String streamPattern() {
        return filter().getStreamPattern();
    }

    /// {@return the regular expression that event types must match to pass the group's filter;
    /// empty for any}
    public String typePattern() {
        return filter().getTypePattern();
    }

    /// {@return whether the group gets [erasure notices][RecordedEvent#isErasureNotice]}
    public boolean hasErasureNotices() {
        return filter().getErasureNotices();
    }

    /// {@return the earliest creation time of the events that the group's filter selects; empty for
    /// any}
    public Optional<Instant> createdFrom() {
        return filter().hasCreatedFromMicros()
                ? Optional.of(Micros.toInstant(filter().getCreatedFromMicros()))
                : Optional.empty();
    }

    /// {@return the [labels][Group#label] that applications have stored with the group}
    public Map<String, String> labels() {
        return message.getDefinition().getLabelsMap();
    }

    GroupDefinition definition() {
        return message.getDefinition();
    }

    /// {@return whether the group's filter has a query}
    public boolean hasQuery() {
        return filter().hasQuery();
    }

    /// {@return the time of its creation} It tells the group from an earlier one with its name.
    public Instant created() {
        return Micros.toInstant(message.getCreatedMicros());
    }

    /// {@return the number of failures of an event after which its stream is parked}
    public int attempts() {
        return message.getRetries().getAttempts();
    }

    /// {@return the pause before the first retry of a failed event}
    public Duration backoff() {
        return Duration.ofMillis(message.getRetries().getBackoffMillis());
    }

    /// {@return the number of parked streams at which the group stops delivering events}
    public int parkedMax() {
        return message.getRetries().getParkedMax();
    }

    /// {@return the reason why the group is paused; empty if it is not}
    public String pauseReason() {
        return message.getPauseReason();
    }

    /// {@return the first events that a [forced trim][Trim#force] has taken from the group, for
    /// people; empty if there are none} [Group#await] fails until [Groups#acceptGap].
    public String gap() {
        return message.getGap();
    }

    /// {@return the number of [skipped][RecordedEvent#isSkipped] events in the whole cluster} Only
    /// [Groups#status] reports it, and only for the group of a projection; otherwise it is 0.
    public long clusterSkippedEvents() {
        return message.getClusterSkippedEvents();
    }

    /// {@return the ordinal up to which all events are handled or parked; −1 before the first one}
    public long checkpoint() {
        return message.getCheckpointOrdinal();
    }

    /// {@return the commit time at the group's checkpoint; empty if the checkpoint has none}
    public Optional<Instant> checkpointTime() {
        return Micros.toOptional(message.getCheckpointMicros());
    }

    /// {@return the part of [#lagEvents] that waits in parked streams}
    public long parkedEvents() {
        return message.getParkedEvents();
    }

    /// {@return the number of events that wait to be handled; empty if it is not known} Above
    /// 1,000, it is an estimate.
    public OptionalLong lagEvents() {
        return message.getLagKnown()
                ? OptionalLong.of(message.getLagEvents())
                : OptionalLong.empty();
    }

    /// {@return the age of the oldest event that waits to be handled; zero if there is none, or if
    /// it is not known}
    public Duration lag() {
        return Duration.ofMillis(message.getLagMillis());
    }

    /// {@return the time for which the checkpoint has not moved although events wait}
    public Duration stalledFor() {
        return Duration.ofMillis(message.getStalledMillis());
    }

    /// {@return the number of events handled per second, over the last five to ten seconds}
    public double eventsPerSecond() {
        return message.getEventsPerSecond();
    }

    /// {@return the time until the group will have caught up; empty unless the lag is falling}
    public Optional<Duration> timeToCatchUp() {
        return message.hasCatchUpMillis()
                ? Optional.of(Duration.ofMillis(message.getCatchUpMillis()))
                : Optional.empty();
    }

    /// {@return the number of parked streams, which wait for a retry or a skip}
    public int parkedStreams() {
        return message.getParkedStreams();
    }

    /// {@return the number of streams that were parked, and are catching up}
    public int retryingStreams() {
        return message.getRetryingStreams();
    }

    /// {@return the number of members}
    public int memberCount() {
        return message.getMemberCount();
    }

    /// {@return the members, the oldest first; empty in [Groups#list]}
    public List<Member> members() {
        return message.getMembersList().stream().map(Member::new).toList();
    }

    /// {@return the age of the oldest batch that a member is working on}
    public Duration busyFor() {
        return Duration.ofMillis(message.getBusyMillis());
    }

    /// {@return the reason why the group's leader cannot read events or store its state; empty if
    /// there is no such problem}
    public String problem() {
        return message.getProblem();
    }

    /// {@return the name of the node that leads the group}
    public String leader() {
        return message.getLeader();
    }

    /// {@return the number of events that were handled since the group's current [#leader] took
    /// over}
    public long handledEvents() {
        return message.getHandledEvents();
    }

    /// {@return the number of failed attempts since the group's current [#leader] took over}
    public long failedAttempts() {
        return message.getFailedAttempts();
    }

    @Override
    public String toString() {
        return TextFormat.printer().emittingSingleLine(true).printToString(message);
    }

    /// The status of one member of a consumer group.
    public static final class Member {
        private final GroupMemberStatus message;

        private Member(GroupMemberStatus message) {
            this.message = message;
        }

        /// {@return the [name][Group#member(String)] that the member gave itself, or else its IP
        /// address}
        public String name() {
            return message.getName();
        }

        /// {@return the node that the member is connected to; empty until the group's leader has
        /// heard of it}
        public String node() {
            return message.getNode();
        }

        /// {@return the generation of the member's assignment; 0 without one}
        public long generation() {
            return message.getGeneration();
        }

        /// {@return the member's share of the group's streams, from 0 to 1}
        public double share() {
            return message.getShare();
        }

        /// {@return the number of events that the member is working on}
        public int eventsInFlight() {
            return message.getEventsInFlight();
        }

        /// {@return the age of the oldest batch that the member is working on}
        public Duration busyFor() {
            return Duration.ofMillis(message.getBusyMillis());
        }

        /// {@return the number of events that the member has handled since it joined}
        public long handledEvents() {
            return message.getHandledEvents();
        }
    }
}
