package io.ridgeline.cli.output;

import io.ridgeline.admin.json.JsonFields;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// The report of every command that checks, copies or restores: what it expected, what it did, and
/// what it did not do, and why. Such a command exits with 0 only if the tally is complete, or the
/// user accepts that it is not.
///
/// @param what the things and the work, such as `replicas verified`
public record CommandTally(String what, long expected, long done, List<Shortfall> notDone) {
    private static final int REASONS_IN_ERROR_MAX = 100;

    /// A part of the work that was not done.
    ///
    /// @param count its size; 0 if that is not known
    /// @param reason the cause, and the next step
    public record Shortfall(long count, String reason) {}

    /// Copies the list.
    public CommandTally {
        notDone = List.copyOf(notDone);
    }

    /// {@return the tally of work that was done except for some parts}
    public static CommandTally of(String what, long expected, List<Shortfall> notDone) {
        return new CommandTally(
                what,
                expected,
                expected - notDone.stream().mapToLong(Shortfall::count).sum(),
                notDone);
    }

    public boolean isComplete() {
        return notDone.isEmpty();
    }

    /// {@return the fields for JSON}
    public Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("expected", expected);
        fields.put("done", done);
        fields.put(
                "notDone",
                notDone.stream()
                        .map(each ->
                                new JsonFields()
                                        .put("count", each.count())
                                        .put("reason", each.reason()))
                        .toList());
        return fields;
    }

    /// {@return the numbers, such as `2 of 3 replicas verified`}
    public String summary() {
        return "%,d of %,d %s".formatted(done, expected, what);
    }

    /// {@return the numbers, followed by a line for each reason}
    public String describe() {
        return summary()
                + abridged().notDone.stream()
                        .map(each -> "\n  " + each.reason())
                        .collect(Collectors.joining());
    }

    /// {@return the error for work that is not complete}
    public UserError toError(String code, String message, Map<String, Object> more) {
        Map<String, Object> details = abridged().fields();
        details.putAll(more);
        return new UserError(code, message, details);
    }

    private CommandTally abridged() {
        if (notDone.size() <= REASONS_IN_ERROR_MAX) {
            return this;
        }
        List<Shortfall> first = new ArrayList<>(notDone.subList(0, REASONS_IN_ERROR_MAX));
        List<Shortfall> rest = notDone.subList(REASONS_IN_ERROR_MAX, notDone.size());
        first.add(
                new Shortfall(
                        rest.stream().mapToLong(Shortfall::count).sum(),
                        "and %,d more".formatted(rest.size())));
        return new CommandTally(what, expected, done, first);
    }
}
