package io.ridgeline.cli.events;

import io.ridgeline.admin.json.ClientJson;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.cli.command.ClientCommand;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.InputFiles;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.StreamRange;
import io.ridgeline.client.StreamVersions;
import io.ridgeline.client.Tag;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.input.Encodings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "append",
        description = "Append one event to a stream.",
        footer = {
            "",
            "JSON is stored unchanged. Other data gets the content type text/plain or "
                    + "application/octet-stream, but is refused if it looks like broken JSON."
        })
public final class AppendCommand extends ClientCommand {
    private static final int SHOWN_LENGTH_MAX = 100;

    @Parameters(paramLabel = "STREAM", description = "The stream.")
    String stream = "";

    @Option(
            names = "--type",
            required = true,
            paramLabel = "T",
            description = "The type of the event.")
    String type = "";

    @Option(
            names = "--data",
            paramLabel = "D|@FILE|-",
            description = "The data itself, a file, or standard input.")
    @Nullable String data;

    @Option(
            names = "--id",
            paramLabel = "UUID",
            converter = Converters.Id.class,
            description = "The event's id, to repeat the append safely (default: a new one).")
    @Nullable String id;

    @Option(names = "--metadata", paramLabel = "J", description = "Metadata, as JSON.")
    @Nullable String metadata;

    @Option(
            names = "--partition-key",
            paramLabel = "K",
            description = "The partition key, if it is not the stream.")
    @Nullable String partitionKey;

    @Option(
            names = "--expect",
            paramLabel = "E",
            defaultValue = "any",
            description =
                    "any, none, exists, or the version of the stream's last event. empty and not-empty are like none and exists, but ignore trimmed events.")
    String expect = "any";

    @Option(
            names = "--tag",
            paramLabel = "K=V",
            converter = TagConverter.class,
            description = "A tag; may be given several times, also with the same key.")
    List<Tag> tags = List.of();

    @Option(
            names = "--content-type",
            paramLabel = "M",
            description = "The media type of data that is not JSON, which is then not checked.")
    @Nullable String contentType;

    @Option(names = "--schema-id", paramLabel = "N", description = "The id of the data's schema.")
    int schemaId;

    @Option(
            names = "--after",
            paramLabel = "ORDINAL",
            converter = Converters.Ordinal.class,
            description =
                    "The ordinal of an event that this one must follow, whatever the clocks say.")
    long after;

    @Override
    public Integer call() throws IOException {
        Expect expected = expectation();
        EventData event = event();
        Terminal terminal = terminal();
        try (RidgelineClient client = connect()) {
            Append append = append(client, event).expect(expected).after(after);
            if (partitionKey != null) {
                append.partitionKey(partitionKey);
            }
            try {
                print(append.send(), terminal);
            } catch (VersionConflictException e) {
                throw explained(e, client);
            }
        }
        return 0;
    }

    /// A read cannot tell the version of a stream whose events are all trimmed.
    private RuntimeException explained(VersionConflictException conflict, RidgelineClient client) {
        StreamRange range;
        try {
            range = client.range(stream, Objects.requireNonNullElse(partitionKey, ""));
        } catch (RidgelineException _) {
            return conflict;
        }
        if (range.lastVersion() < 0 || range.count() > 0) {
            return conflict;
        }
        return UserError.of(
                conflict,
                "stream \"%s\" is at version %d, expected %s; all its events were trimmed, but its versions continue: use --expect %d"
                        .formatted(stream, range.lastVersion(), expect, range.lastVersion()),
                Map.of());
    }

    private Append append(RidgelineClient client, EventData event) {
        try {
            return client.append(stream).event(event);
        } catch (IllegalArgumentException e) {
            throw usage("STREAM: " + e.getMessage());
        }
    }

    private Expect expectation() {
        return switch (expect) {
            case "any" -> Expect.any();
            case "none" -> Expect.noStream();
            case "exists" -> Expect.streamExists();
            case "empty" -> Expect.empty();
            case "not-empty" -> Expect.notEmpty();
            default -> {
                if (!expect.matches("[0-9]{1,18}")) {
                    throw usage(
                            "--expect must be any, none, exists, empty, not-empty or a version from 0: '"
                                    + expect
                                    + "'");
                }
                yield Expect.version(Long.parseLong(expect));
            }
        };
    }

    private EventData event() throws IOException {
        byte[] bytes = asPlainJson(data());
        EventData event = EventData.of(type, contentTypeOf(bytes), bytes).withSchemaId(schemaId);
        if (id != null) {
            event = event.withId(UUID.fromString(id));
        }
        if (metadata != null) {
            byte[] json = metadata.getBytes(StandardCharsets.UTF_8);
            if (JsonText.oneLine(ByteBuffer.wrap(json)) == null) {
                throw usage(
                        "--metadata is not JSON" + advice("metadata", metadata) + ": " + metadata);
            }
            event = event.withMetadata(json);
        }
        for (Tag tag : tags) {
            event = event.withTag(tag.key(), tag.value());
        }
        return event;
    }

    private String contentTypeOf(byte[] bytes) {
        String text = JsonText.utf8(ByteBuffer.wrap(bytes));
        boolean isJson = text != null && JsonText.oneLine(ByteBuffer.wrap(bytes)) != null;
        if (contentType != null) {
            boolean saysJson = contentType.isEmpty() || contentType.equals("application/json");
            if (saysJson && !isJson && bytes.length > 0) {
                throw usage(
                        "--data is not JSON, as --content-type says"
                                + (text == null ? "" : advice("data", text)));
            }
            return saysJson ? "" : contentType;
        } else if (data != null && bytes.length == 0) {
            throw usage(
                    "--data is empty: leave it out for an event without data, or give --content-type");
        } else if (isJson || bytes.length == 0) {
            return "";
        } else if (text == null) {
            return "application/octet-stream";
        } else if (text.strip().startsWith("{") || text.strip().startsWith("[")) {
            throw usage(
                    "--data looks like JSON, but is not"
                            + advice("data", text)
                            + "; to store it as text, add --content-type text/plain: "
                            + shortened(text));
        }
        return "text/plain";
    }

    /// {@return how to correct JSON in an option}
    private String advice(String option, String json) {
        boolean hasPassedShell = option.equals("metadata") || json.equals(data);
        return "; "
                + JsonText.problem(json)
                + (hasPassedShell && json.contains("{") && !json.contains("\"")
                        ? "; the shell removes double quotes unless single quotes are around them, as in --%s '{\"by\":\"me\"}'"
                                .formatted(option)
                        : "");
    }

    /// {@return JSON in UTF-8 without a byte order mark, however Windows has saved it; other data
    /// unchanged}
    private byte[] asPlainJson(byte[] bytes) {
        if (contentType != null
                && !contentType.isEmpty()
                && !contentType.equals("application/json")) {
            return bytes;
        }
        try {
            String text = Encodings.decode(ByteBuffer.wrap(bytes));
            byte[] plain = text.getBytes(StandardCharsets.UTF_8);
            // A few binary bytes could pass for a number in UTF-16.
            boolean isStructure = text.strip().startsWith("{") || text.strip().startsWith("[");
            return isStructure && JsonText.oneLine(ByteBuffer.wrap(plain)) != null ? plain : bytes;
        } catch (CharacterCodingException _) {
            return bytes;
        }
    }

    private static String shortened(String text) {
        return text.length() <= SHOWN_LENGTH_MAX
                ? text
                : text.substring(0, text.offsetByCodePoints(0, SHOWN_LENGTH_MAX / 2)) + "…";
    }

    private byte[] data() throws IOException {
        if (data == null) {
            return new byte[0];
        } else if (data.equals("-")) {
            return terminal().in().readAllBytes();
        } else if (data.startsWith("@")) {
            return InputFiles.bytes(Path.of(data.substring(1)));
        }
        return data.getBytes(StandardCharsets.UTF_8);
    }

    private void print(AppendResult result, Terminal terminal) {
        if (common.json) {
            terminal.json(ClientJson.of(result));
            return;
        }
        Style style = terminal.outStyle();
        StreamVersions versions = result.streams().get(0);
        // With a new id, a duplicate is this command's own earlier attempt.
        boolean existed = result.isDuplicate() && id != null;
        terminal.line(
                style.good(existed ? "already exists: " : "appended: ")
                        + style.name(versions.stream())
                        + " @"
                        + versions.firstVersion()
                        + style.dim(
                                "  partition "
                                        + Integer.toUnsignedString(result.partition())
                                        + " #"
                                        + result.firstSequence()
                                        + "  "
                                        + result.eventIds().get(0)));
    }
}
