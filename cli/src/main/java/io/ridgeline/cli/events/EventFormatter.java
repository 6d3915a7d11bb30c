package io.ridgeline.cli.events;

import io.ridgeline.api.forms.JsonText;
import io.ridgeline.cli.output.Style;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Tag;
import java.nio.ByteBuffer;
import java.util.List;

/// Formats an event for people: a summary in one line, followed by its content.
record EventFormatter(Style style) {
    private static final String INDENTATION = "  ";
    private static final int SHOWN_BYTES_MAX = 64;

    String of(RecordedEvent event) {
        StringBuilder text = new StringBuilder();
        text.append(style.name(event.stream()))
                .append(" @")
                .append(event.version())
                .append("  ")
                .append(style.bold(event.type()))
                .append("  ")
                .append(event.created())
                .append(
                        style.dim(
                                "  partition "
                                        + Integer.toUnsignedString(event.partition())
                                        + " #"
                                        + event.sequence()
                                        + "  "
                                        + event.id()));
        if (!event.partitionKey().equals(event.stream())) {
            text.append(style.dim("  key ")).append(event.partitionKey());
        }
        content(text, "", event.data());
        content(text, style.dim("metadata "), event.metadata());
        List<Tag> tags = event.tags();
        if (!tags.isEmpty()) {
            text.append('\n').append(INDENTATION).append(style.dim("tags"));
            tags.forEach(tag -> text.append(' ').append(tag.key()).append('=').append(tag.value()));
        }
        return text.toString();
    }

    private static void content(StringBuilder text, String name, ByteBuffer bytes) {
        if (!bytes.hasRemaining()) {
            return;
        }
        text.append('\n').append(INDENTATION).append(name);
        String json = JsonText.oneLine(bytes);
        String plain = json == null ? JsonText.utf8(bytes) : null;
        if (json != null) {
            text.append(JsonText.pretty(json, INDENTATION).substring(INDENTATION.length()));
        } else if (plain != null && JsonText.isPrintable(plain)) {
            text.append(plain.replace("\n", "\n" + INDENTATION));
        } else {
            hex(text, bytes);
        }
    }

    private static void hex(StringBuilder text, ByteBuffer bytes) {
        text.append(bytes.remaining()).append(" bytes:");
        int shown = Math.min(bytes.remaining(), SHOWN_BYTES_MAX);
        for (int i = 0; i < shown; i++) {
            text.append(' ').append("%02x".formatted(bytes.get(bytes.position() + i)));
        }
        text.append(shown < bytes.remaining() ? " …" : "");
    }
}
