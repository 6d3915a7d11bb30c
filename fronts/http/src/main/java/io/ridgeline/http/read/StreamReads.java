package io.ridgeline.http.read;

import com.google.protobuf.ByteString;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.http.exchange.EntityTags;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.MediaTypes;
import io.ridgeline.http.exchange.Parameters;
import io.ridgeline.http.selection.Places;
import io.ridgeline.http.selection.StreamAddress;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.wire.StoredEvent;
import io.vertx.core.Future;
import io.vertx.core.http.HttpHeaders;
import java.util.Optional;

/// Reads one stream, or its metadata.
final class StreamReads {
    private final Places places;

    StreamReads(Places places) {
        this.places = places;
    }

    Future<?> get(Exchange exchange) {
        StreamAddress stream = StreamAddress.of(exchange);
        ReadOptions options = new ReadOptions(exchange, places);
        Optional<Long> from =
                options.from().map(text -> Parameters.wholeNumber("from", text, Long.MAX_VALUE));
        Optional<Position> after = options.after(Places::position);
        if (options.isSubscription()) {
            var source =
                    SubscribeRequest.StreamSource.newBuilder()
                            .setStream(stream.stream())
                            .setPartitionKey(stream.partitionKey());
            from.ifPresent(source::setFromVersion);
            return stream.bounds(exchange)
                    .compose(bounds -> {
                        if (options.isFromEnd()) {
                            source.setFromVersion(bounds.getNextVersion());
                        }
                        after.ifPresent(source::setAfter);
                        // The place of a reconnection can be before a version that did not exist
                        // yet.
                        return options.subscribe(
                                SubscribeRequest.newBuilder().setStream(source),
                                event -> event.content().version() >= from.orElse(0L));
                    });
        }
        ReadStreamRequest.Builder request =
                stream.read().setFilter(options.filter()).setDirection(options.direction());
        from.ifPresent(request::setFromVersion);
        after.ifPresent(request::setStartAfter);
        options.limit().ifPresent(request::setLimit);
        if (ReadOptions.consistency(exchange) == Consistency.LOCAL) {
            return options.read(
                    ScanRequest.of(request.setConsistency(Consistency.LOCAL).build()), _ -> true);
        }
        return stream.bounds(exchange)
                .compose(bounds -> {
                    long last = lastVersion(stream, bounds);
                    if (isAnsweredByTag(exchange, last, isAsAppended(stream, bounds))) {
                        return Future.succeededFuture();
                    }
                    // Events that have arrived meanwhile are left out, since the tag does not cover
                    // them.
                    if (request.getDirection() == Direction.BACKWARD) {
                        request.setFromVersion(Math.min(last, from.orElse(last)));
                    }
                    return options.read(
                            including(bounds, request), event -> event.content().version() <= last);
                });
    }

    static Future<?> head(Exchange exchange) {
        StreamAddress stream = StreamAddress.of(exchange);
        return stream.bounds(exchange)
                .compose(bounds -> {
                    if (!isAnsweredByTag(
                            exchange, lastVersion(stream, bounds), isAsAppended(stream, bounds))) {
                        exchange.reply().send(200);
                    }
                    return Future.succeededFuture();
                });
    }

    static Future<?> metadata(Exchange exchange) {
        StreamAddress stream = StreamAddress.of(exchange);
        ReadStreamRequest.Builder last =
                stream.metadata().read().setDirection(Direction.BACKWARD).setLimit(1);
        return stream.bounds(exchange)
                .compose(bounds ->
                        exchange.ask(
                                store -> store.first(including(bounds, last), StreamMetadata::new)))
                .onSuccess(found ->
                        found.ifPresentOrElse(
                                event -> sendMetadata(exchange, event),
                                () -> exchange.reply().send(200, new JsonFields())));
    }

    private record StreamMetadata(long version, boolean isSkipped, ByteString json) {
        StreamMetadata(StoredEvent event) {
            this(
                    event.content().version(),
                    event.content().type().equals(ReservedNames.SKIPPED_TYPE),
                    ByteString.copyFrom(event.content().data()));
        }
    }

    private static void sendMetadata(Exchange exchange, StreamMetadata event) {
        if (isAnsweredByTag(exchange, event.version(), !event.isSkipped())) {
            return;
        } else if (event.isSkipped()) {
            exchange.reply().send(200, new JsonFields());
        } else {
            exchange.reply().type(MediaTypes.JSON).send(200, event.json().toByteArray());
        }
    }

    private static ScanRequest including(
            GetBoundsResponse bounds, ReadStreamRequest.Builder request) {
        return ScanRequest.of(
                request.setConsistency(Consistency.SESSION)
                        .setAfter(Position.newBuilder().addPartitions(bounds.getEnd()))
                        .build());
    }

    private static long lastVersion(StreamAddress stream, GetBoundsResponse bounds) {
        if (bounds.getNextVersion() == 0) {
            throw stream.notFound();
        }
        return bounds.getNextVersion() - 1;
    }

    /// The bounds of snapshots do not show the skips and erasures that hide them.
    private static boolean isAsAppended(StreamAddress stream, GetBoundsResponse bounds) {
        return !stream.stream().startsWith(ReservedNames.SNAPSHOT_PREFIX)
                && bounds.getFirstVersion() == 0
                && bounds.getErasureNotices() == 0
                && bounds.getSkippedEvents() == 0;
    }

    /// Sets the entity tag, and sends 304 if the client has it already.
    ///
    /// @param isAsAppended whether no event has changed. Programs read the tag as a version, so it
    ///   cannot show that
    private static boolean isAnsweredByTag(
            Exchange exchange, long lastVersion, boolean isAsAppended) {
        String tag = EntityTags.of(lastVersion);
        exchange.reply().header(HttpHeaders.ETAG, tag);
        boolean isKnown =
                exchange.request().headers().getAll(HttpHeaders.IF_NONE_MATCH).stream()
                        .anyMatch(known ->
                                known.equals("*") || (isAsAppended && known.contains(tag)));
        if (isKnown) {
            exchange.reply().send(304);
        }
        return isKnown;
    }
}
