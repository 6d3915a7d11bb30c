package io.ridgeline.kurrentdb.persistent;

import com.google.protobuf.ByteString;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.ReadResp;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.event.EventIds;
import io.ridgeline.kurrentdb.event.Events;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.kurrentdb.link.LinkRevisions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Translates the events of a group for a consumer. Not thread-safe; for a category or type, its
/// constructor and [#prepare] block.
final class ConsumerEvents {
    private final SubscriptionSettings settings;
    private final boolean idAsText;

    /// Null unless the subscription is to a category or type.
    private final @Nullable LinkRevisions links;

    /// The revisions of the links of the present batch, by ordinal.
    private final Map<Long, Long> revisions = new HashMap<>();

    ConsumerEvents(FrontCall call, SubscriptionSettings settings, boolean idAsText) {
        this.settings = settings;
        this.idAsText = idAsText;
        links = settings.name().links().map(stream -> new LinkRevisions(call, stream)).orElse(null);
    }

    /// Finds the revisions of a batch, for the other methods.
    ///
    /// @param meanwhile runs after each lookup, since those of a replay can take long together
    void prepare(List<RecordedEvent> batch, Runnable meanwhile) {
        revisions.clear();
        if (links != null) {
            for (RecordedEvent event : batch) {
                revisions.put(event.getOrdinal(), links.lastUpTo(event.getOrdinal()));
                meanwhile.run();
            }
        }
    }

    /// {@return the revision of an event in the stream of the subscription}
    long revisionOf(RecordedEvent event) {
        return revisions.getOrDefault(event.getOrdinal(), event.getVersion());
    }

    ReadResp toResponse(RecordedEvent event, int retries) {
        ReadResp.ReadEvent.Builder message =
                ReadResp.ReadEvent.newBuilder()
                        .setCommitPosition(event.getOrdinal())
                        .setRetryCount(retries);
        if (links == null) {
            message.setEvent(original(event));
        } else if (settings.info().getResolveLinkTos()) {
            message.setEvent(original(event)).setLink(link(event));
        } else {
            message.setEvent(link(event));
        }
        return ReadResp.newBuilder().setEvent(message).build();
    }

    private ReadResp.ReadEvent.RecordedEvent.Builder original(RecordedEvent event) {
        return describe(event, event.getType(), event.getContentType())
                .setStreamIdentifier(StreamName.identifierOf(event.getStream()))
                .setStreamRevision(event.getVersion())
                .setCustomMetadata(event.getMetadata())
                .setData(event.getData());
    }

    private ReadResp.ReadEvent.RecordedEvent.Builder link(RecordedEvent event) {
        return describe(event, Events.LINK_TYPE, Events.LINK_CONTENT_TYPE)
                .setStreamIdentifier(StreamName.identifierOf(settings.name().stream()))
                .setStreamRevision(revisionOf(event))
                .setData(
                        ByteString.copyFromUtf8(
                                Events.linkTo(event.getStream(), event.getVersion())));
    }

    private ReadResp.ReadEvent.RecordedEvent.Builder describe(
            RecordedEvent event, String type, String contentType) {
        var message =
                ReadResp.ReadEvent.RecordedEvent.newBuilder()
                        .setId(EventIds.of(event, idAsText))
                        .setCommitPosition(event.getOrdinal())
                        .setPreparePosition(event.getOrdinal());
        Events.forEachSystemMetadata(
                type, contentType, event.getCreatedMicros(), message::putMetadata);
        return message;
    }
}
