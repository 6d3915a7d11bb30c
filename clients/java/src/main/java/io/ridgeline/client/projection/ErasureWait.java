package io.ridgeline.client.projection;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// One wait until some versions have handled the notices of all earlier erasures. Parked streams
/// without a notice do not matter to it.
final class ErasureWait {
    private static final int PARKED_MAX = 1_000;

    private final RidgelineClient client;

    /// The versions that are left, with the ordinals of their last notices.
    private final Map<ProjectionVersion, Long> left = new LinkedHashMap<>();

    ErasureWait(RidgelineClient client, List<ProjectionVersion> versions) {
        this.client = client;
        for (ProjectionVersion version : versions) {
            left.put(
                    version,
                    notices(version).backward().first().map(RecordedEvent::ordinal).orElse(-1L));
        }
    }

    private Read notices(ProjectionVersion version) {
        Read read = client.read(Source.all()).erasureNotices().type(ReservedNames.NOTICE_TYPE);
        version.group().streamPrefixes().stream().map(Prefixes::of).forEach(read::streamPrefix);
        return read;
    }

    void await(Deadline deadline) {
        while (true) {
            left.entrySet().removeIf(each -> isClean(each.getKey(), each.getValue()));
            if (left.isEmpty()) {
                return;
            } else if (!deadline.pause()) {
                throw new ProjectionException(
                        ErrorCode.TIMEOUT,
                        "%s has not handled all erasures within %d ms; see 'ridgeline projection list'"
                                .formatted(
                                        left.keySet().iterator().next(),
                                        deadline.timeout().toMillis()));
            }
        }
    }

    private boolean isClean(ProjectionVersion version, long lastNotice) {
        GroupStatus group = client.groups().status(version.group().name());
        if (group.memberCount() == 0) {
            throw blocked(
                    "%s is neither running nor retired, so its tables may keep erased data; start it, or run 'ridgeline projection retire %s %d'"
                            .formatted(version, version.name(), version.version()));
        }
        if (group.parkedStreams() > 0) {
            requireNoParkedNotice(version, lastNotice);
            // A stream may have been retried since the status was taken.
            GroupStatus again = client.groups().status(group.name());
            if (again.parkedStreams() != group.parkedStreams() || again.retryingStreams() > 0) {
                return false;
            }
        }
        // Such a group would not notice that a restore has brought erased rows back.
        if (group.state() == GroupStatus.State.STOPPED
                || group.state() == GroupStatus.State.PAUSED) {
            throw blocked(
                    "%s is %s, so its tables may keep erased data; see 'ridgeline group show %s'"
                            .formatted(
                                    version,
                                    group.state().name().toLowerCase(Locale.ROOT),
                                    group.name()));
        }
        return group.checkpoint() >= lastNotice && group.retryingStreams() == 0;
    }

    private void requireNoParkedNotice(ProjectionVersion version, long lastNotice) {
        Map<StreamId, Long> parked = new HashMap<>();
        for (ParkedStream stream :
                client.groups().parked(version.group().name(), "", PARKED_MAX).streams()) {
            parked.put(new StreamId(stream.stream(), stream.partitionKey()), stream.ordinal());
        }
        long first = parked.values().stream().min(Long::compare).orElse(Long.MAX_VALUE);
        if (first > lastNotice) {
            return;
        }
        try (EventIterator notices =
                notices(version).afterOrdinal(Math.max(0, first - 1)).iterator()) {
            while (notices.hasNext()) {
                RecordedEvent notice = notices.next();
                StreamId stream = StreamId.of(notice);
                if (notice.ordinal() >= parked.getOrDefault(stream, Long.MAX_VALUE)) {
                    throw blocked(
                            "%s has parked stream %s with the notice of an erasure; see 'ridgeline group parked %s'"
                                    .formatted(version, stream.stream(), version.group().name()));
                }
            }
        }
    }

    private static ProjectionException blocked(String message) {
        return new ProjectionException(ErrorCode.GROUP_BLOCKED, message);
    }
}
