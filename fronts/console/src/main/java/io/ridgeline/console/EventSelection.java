package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.client.Tag;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The events that a user has asked for.
///
/// @param streamPrefix empty for all streams
/// @param type empty for all types
/// @param tag null for events with any tags
record EventSelection(Source source, String streamPrefix, String type, @Nullable Tag tag) {
    /// The beginning of a stream's name by which the nodes index it.
    private static final Pattern CATEGORY = Pattern.compile("[^-/:]{0,99}[-/:]");

    static EventSelection of(Parameters parameters) {
        return new EventSelection(
                source(parameters),
                Prefixes.beginningOf(parameters.text("prefix")),
                parameters.text("type"),
                tag(parameters.text("tag")));
    }

    private static Source source(Parameters parameters) {
        String stream = parameters.text("stream");
        String key = parameters.text("key");
        if (!stream.isEmpty()) {
            return key.isEmpty() ? Source.stream(stream) : Source.stream(stream, key);
        }
        return parameters.text("partition").isEmpty()
                ? Source.all()
                : Source.partition(parameters.partition());
    }

    private static @Nullable Tag tag(String text) {
        return text.isEmpty() ? null : parseTag(text);
    }

    static Tag parseTag(String text) {
        int separator = text.indexOf('=');
        if (separator < 1) {
            throw new IllegalArgumentException(
                    "the tag is '%s'; enter it as key=value".formatted(text));
        }
        return new Tag(text.substring(0, separator), text.substring(separator + 1));
    }

    /// {@return a selection of at least these events, which a node finds without passing over
    /// others}
    EventSelection indexed() {
        if (source instanceof Source.OneStream) {
            return new EventSelection(source, "", "", null);
        }
        Matcher category = CATEGORY.matcher(streamPrefix);
        return new EventSelection(source, category.lookingAt() ? category.group() : "", type, tag);
    }

    /// {@return whether an event of the source is selected}
    boolean matches(RecordedEvent event) {
        return Prefixes.indexAfter(streamPrefix, event.stream()) >= 0
                && (type.isEmpty() || type.equals(event.type()))
                && (tag == null || event.tags().contains(tag));
    }

    /// {@return a read of the selected events}
    Read read(RidgelineClient client) {
        Read read = client.read(source).processStreams();
        if (!streamPrefix.isEmpty()) {
            read.streamPrefix(Prefixes.of(streamPrefix));
        }
        if (!type.isEmpty()) {
            read.type(type);
        }
        if (tag != null) {
            read.tag(tag.key(), tag.value());
        }
        return read;
    }

    /// {@return a backward read that begins where the parameters of a page say} A stream or a
    /// partition cannot begin at a time, so the caller passes over their events after `until`.
    Read newestFirst(RidgelineClient client, Parameters parameters) {
        Instant until = parameters.time("until");
        boolean isAll = source.equals(Source.all());
        Read read = read(client).backward();
        if (isAll && !parameters.text("before").isEmpty()) {
            read.afterOrdinal(parameters.ordinal("before"));
        } else if (isAll && until != null) {
            read.fromTime(until);
        } else if (!isAll && !parameters.text("from").isEmpty()) {
            read.from(parameters.number("from"));
        }
        return read;
    }

    /// {@return the parameters of the page of a stream or partition that begins with an event}
    static JsonFields from(Source source, RecordedEvent event) {
        return new JsonFields()
                .put(
                        "from",
                        source instanceof Source.OneStream ? event.version() : event.sequence());
    }

    SubscriptionBuilder subscribe(RidgelineClient client) {
        SubscriptionBuilder subscription = client.subscribe(source).processStreams();
        if (!streamPrefix.isEmpty()) {
            subscription.streamPrefix(Prefixes.of(streamPrefix));
        }
        if (!type.isEmpty()) {
            subscription.type(type);
        }
        if (tag != null) {
            subscription.tag(tag.key(), tag.value());
        }
        return subscription;
    }
}
