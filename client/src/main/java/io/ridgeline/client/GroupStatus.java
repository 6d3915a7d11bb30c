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

/// A consumer group, as its leader saw it. The lag is measured about once a second.
public final class GroupStatus {
    /// The reason why a group delivers events, or does not.
    ///
    /// This type may grow in later releases.
    public enum State {
        /// It delivers events.
        RUNNING,
        /// No member is connected.
        NO_MEMBERS,
        /// It waits for [Groups#resume].
        PAUSED,
        /// It has as many parked streams as it may, and goes on when one is retried or skipped.
        STOPPED,
        /// A state of a later release.
        UNKNOWN
    }

    private final io.ridgeline.api.v1.GroupStatus message;

    GroupStatus(io.ridgeline.api.v1.GroupStatus message) {
        this.message = message;
    }

    /// {@return its state}
    public State state() {
        return switch (message.getState()) {
            case GROUP_STATE_RUNNING -> State.RUNNING;
            case GROUP_STATE_NO_MEMBERS -> State.NO_MEMBERS;
            case GROUP_STATE_PAUSED -> State.PAUSED;
            case GROUP_STATE_STOPPED -> State.STOPPED;
            case GROUP_STATE_UNSPECIFIED, UNRECOGNIZED -> State.UNKNOWN;
        };
    }

    /// {@return its source}
    public Source source() {
        GroupDefinition definition = message.getDefinition();
        if (!definition.getStream().isEmpty()) {
            return Source.stream(definition.getStream(), definition.getPartitionKey());
        }
        return definition.getPartitionKey().isEmpty()
                ? Source.all()
                : Source.key(definition.getPartitionKey());
    }

    private Filter filter() {
        return message.getDefinition().getFilter();
    }

    /// {@return its name}
    public String name() {
        return message.getName();
    }

    /// {@return whether it is shared, and neither exclusive nor by event}
    public boolean isShared() {
        return message.getDefinition().getMode() == GroupMode.GROUP_MODE_SHARED;
    }

    /// {@return whether it is a [work queue][Group#byEvent]} Its counts of parked and retrying
    /// streams are then counts of events.
    public boolean isByEvent() {
        return message.getDefinition().getMode() == GroupMode.GROUP_MODE_BY_EVENT;
    }

    /// {@return its affinity; empty unless it is by event, with an affinity that this release
    /// knows}
    public Optional<GroupAffinity> affinity() {
        return switch (message.getDefinition().getAffinity()) {
            case GROUP_AFFINITY_UNSPECIFIED ->
                    isByEvent() ? Optional.of(GroupAffinity.NONE) : Optional.empty();
            case GROUP_AFFINITY_STREAM -> Optional.of(GroupAffinity.STREAM);
            case GROUP_AFFINITY_ALL -> Optional.of(GroupAffinity.ALL);
            case UNRECOGNIZED -> Optional.empty();
        };
    }

    /// {@return the stream prefixes of its filter}
    public List<String> streamPrefixes() {
        return List.copyOf(filter().getStreamPrefixesList());
    }

    /// {@return the types of its filter}
    public List<String> types() {
        return List.copyOf(filter().getTypesList());
    }

    /// {@return the tags of its filter}
    public List<Tag> tags() {
        return filter().getTagsList().stream()
                .map(tag -> new Tag(tag.getKey(), tag.getValue()))
                .toList();
    }

    /// {@return the regular expression that the streams must match; empty for any}
    public String streamPattern() {
        return filter().getStreamPattern();
    }

    /// {@return the regular expression that the types must match; empty for any}
    public String typePattern() {
        return filter().getTypePattern();
    }

    /// {@return whether it gets the notices of erasures}
    public boolean hasErasureNotices() {
        return filter().getErasureNotices();
    }

    /// {@return the earliest time of creation that its filter selects; empty for any}
    public Optional<Instant> createdFrom() {
        return filter().hasCreatedFromMicros()
                ? Optional.of(Micros.toInstant(filter().getCreatedFromMicros()))
                : Optional.empty();
    }

    /// {@return the texts that applications have stored with it}
    public Map<String, String> labels() {
        return message.getDefinition().getLabelsMap();
    }

    GroupDefinition definition() {
        return message.getDefinition();
    }

    /// {@return whether its filter has a query}
    public boolean hasQuery() {
        return filter().hasQuery();
    }

    /// {@return the number of failures after which a stream is parked}
    public int attempts() {
        return message.getRetries().getAttempts();
    }

    /// {@return the pause after the first failure}
    public Duration backoff() {
        return Duration.ofMillis(message.getRetries().getBackoffMillis());
    }

    /// {@return the number of parked streams at which it stops}
    public int parkedMax() {
        return message.getRetries().getParkedMax();
    }

    /// {@return the reason for a pause; otherwise empty}
    public String pauseReason() {
        return message.getPauseReason();
    }

    /// {@return the ordinal up to which all events are handled or parked; −1 before the first one}
    public long checkpoint() {
        return message.getCheckpointOrdinal();
    }

    /// {@return the time of the checkpoint, if it has one}
    public Optional<Instant> checkpointTime() {
        return Micros.toOptional(message.getCheckpointMicros());
    }

    /// {@return the part of [#lagEvents] that waits in parked streams}
    public long parkedEvents() {
        return message.getParkedEvents();
    }

    /// {@return the number of events that wait, if it is known} Above 1,000, it is an estimate.
    public OptionalLong lagEvents() {
        return message.getLagKnown()
                ? OptionalLong.of(message.getLagEvents())
                : OptionalLong.empty();
    }

    /// {@return the age of the oldest event that waits; zero if there is none, or if it is not
    /// known}
    public Duration lag() {
        return Duration.ofMillis(message.getLagMillis());
    }

    /// {@return the time for which the checkpoint has not moved although events wait}
    public Duration stalledFor() {
        return Duration.ofMillis(message.getStalledMillis());
    }

    /// {@return the events that were handled each second, over the last five to ten seconds}
    public double eventsPerSecond() {
        return message.getEventsPerSecond();
    }

    /// {@return the time until the lag will be gone, if it is falling}
    public Optional<Duration> timeToCatchUp() {
        return message.hasCatchUpMillis()
                ? Optional.of(Duration.ofMillis(message.getCatchUpMillis()))
                : Optional.empty();
    }

    /// {@return the number of streams that wait for an operator}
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

    /// {@return the reason why the leader cannot read events; otherwise empty}
    public String problem() {
        return message.getProblem();
    }

    /// {@return the node that leads it}
    public String leader() {
        return message.getLeader();
    }

    /// {@return the events that were handled since that node began to lead}
    public long handledEvents() {
        return message.getHandledEvents();
    }

    /// {@return the failed attempts since that node began to lead}
    public long failedAttempts() {
        return message.getFailedAttempts();
    }

    @Override
    public String toString() {
        return TextFormat.printer().emittingSingleLine(true).printToString(message);
    }

    /// A member of the group.
    public static final class Member {
        private final GroupMemberStatus message;

        private Member(GroupMemberStatus message) {
            this.message = message;
        }

        /// {@return the name that it gave, or its IP address}
        public String name() {
            return message.getName();
        }

        /// {@return the node that it is connected to; empty until the leader has heard of it}
        public String node() {
            return message.getNode();
        }

        /// {@return the generation of its assignment; 0 without one}
        public long generation() {
            return message.getGeneration();
        }

        /// {@return its share of the streams, from 0 to 1}
        public double share() {
            return message.getShare();
        }

        /// {@return the events that it is working on}
        public int eventsInFlight() {
            return message.getEventsInFlight();
        }

        /// {@return the age of the oldest batch that it is working on}
        public Duration busyFor() {
            return Duration.ofMillis(message.getBusyMillis());
        }

        /// {@return the events that it has handled since it joined}
        public long handledEvents() {
            return message.getHandledEvents();
        }
    }
}
