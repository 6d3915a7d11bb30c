package io.ridgeline.console;

import io.ridgeline.admin.PartitionNumbers;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupStart;
import io.ridgeline.input.Timestamps;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The parameters of a request: a JSON object with texts. Invalid ones cause an
/// [IllegalArgumentException].
record Parameters(JsonObject json) {
    static final int BYTES_MAX = 64 << 10;

    static Parameters parse(@Nullable Buffer body) {
        if (body != null && body.length() > BYTES_MAX) {
            throw new IllegalArgumentException("the request exceeds 64 KiB; use shorter values");
        }
        try {
            return new Parameters(body == null ? new JsonObject() : new JsonObject(body));
        } catch (DecodeException e) {
            throw new IllegalArgumentException("the body must be a JSON object", e);
        }
    }

    /// {@return a parameter; empty if it is missing}
    String text(String name) {
        return Objects.toString(json.getValue(name), "");
    }

    String required(String name) {
        if (text(name).isBlank()) {
            throw new IllegalArgumentException(name + " is missing; enter a value");
        }
        return text(name).strip();
    }

    /// {@return a name that must be there} Spaces at its ends belong to it.
    String name(String name) {
        String _ = required(name);
        return text(name);
    }

    /// {@return the lines of a parameter that are not blank}
    List<String> lines(String name) {
        return text(name).lines().filter(line -> !line.isBlank()).toList();
    }

    boolean flag(String name) {
        return text(name).equals("true");
    }

    /// Binds an execution to the state that its dry run has seen.
    ///
    /// @param change the reason for a refusal
    /// @return the state, as the token for the execution
    String requireToken(String state, String change) {
        if (flag("execute") && !state.equals(text("token"))) {
            throw new ConsoleError(ErrorCode.COMMAND_REFUSED, change + "; repeat the dry run");
        }
        return state;
    }

    /// {@return the values of a parameter, which commas or spaces separate}
    List<String> list(String name) {
        return Stream.of(required(name).split("[,\\s]+")).distinct().toList();
    }

    /// {@return a number from 0}
    long number(String name) {
        String text = required(name);
        if (!text.matches("[0-9]{1,18}")) {
            throw new IllegalArgumentException("%s is '%s'; enter a number".formatted(name, text));
        }
        return Long.parseLong(text);
    }

    long ordinal(String name) {
        try {
            return Long.parseLong(required(name));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "%s is '%s'; enter an ordinal".formatted(name, text(name)), e);
        }
    }

    UUID id(String name) {
        String text = required(name);
        return Ids.parse(text)
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "%s is '%s'; enter a whole UUID".formatted(name, text)));
    }

    /// {@return a time with an offset; null if it is missing}
    @Nullable Instant time(String name) {
        try {
            return text(name).isBlank() ? null : Timestamps.parseUnambiguous(text(name));
        } catch (DateTimeException e) {
            throw new IllegalArgumentException(
                    "'%s' is not a time; enter one such as 2026-12-24 18:00".formatted(text(name)),
                    e);
        }
    }

    /// {@return a small number from 0; null if it is missing}
    @Nullable Integer count(String name) {
        return text(name).isBlank() ? null : Math.clamp(number(name), 0, Integer.MAX_VALUE);
    }

    /// {@return the place at which a group begins: `from` is `start`, `end`, or `time` with `time`}
    GroupStart groupStart() {
        return switch (required("from")) {
            case "start" -> GroupStart.START;
            case "end" -> GroupStart.END;
            case "time" -> {
                Instant time = time("time");
                if (time == null) {
                    throw new IllegalArgumentException(
                            "the time is missing; enter one such as 2026-12-24 18:00");
                }
                yield GroupStart.at(time);
            }
            default ->
                    throw new IllegalArgumentException(
                            "from is '%s'; choose start, end or time".formatted(text("from")));
        };
    }

    int partition() {
        return partition(required("partition"));
    }

    private static int partition(String text) {
        try {
            return PartitionNumbers.parse(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "'%s' is not a partition; enter a number, or 'system'".formatted(text), e);
        }
    }

    List<Integer> partitions() {
        List<String> names = list("partitions");
        if (names.isEmpty()) {
            throw new IllegalArgumentException("partitions is missing; enter a value");
        }
        return names.stream().map(Parameters::partition).toList();
    }
}
