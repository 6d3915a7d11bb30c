package io.ridgeline.cli.command;

import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.Position;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/// The place of a consumer group: `start`, `end`, a position, an ordinal or a time.
///
/// @param text for a position, its canonical form
public record StartValue(String text, boolean isTime) {
    /// The label of options with this value.
    public static final String LABEL = "start|end|POSITION|TIME";

    private static final Pattern DATE = Pattern.compile("[+-]?\\d{4,}-\\d\\d-\\d\\d");

    /// Tells positions from times, which have colons too, but begin with a date.
    public static final class Converter implements ITypeConverter<StartValue> {
        @Override
        public StartValue convert(String given) {
            String text = given.strip();
            if (text.contains(":") && !DATE.matcher(text).lookingAt()) {
                return new StartValue(new Converters.Positions().convert(text).toString(), false);
            }
            return new StartValue(text, !text.equals("start") && !text.equals("end"));
        }
    }

    /// {@return the place for the client}
    ///
    /// @param option the name of the option, for messages
    public GroupStart resolve(String option, TimeOptions times, Terminal terminal) {
        if (times.isOrdinal(text)) {
            return GroupStart.afterOrdinal(Long.parseLong(text));
        } else if (isTime) {
            return GroupStart.at(times.resolve(option, new TimeOptions.Value(text), terminal));
        }
        return switch (text) {
            case "start" -> GroupStart.START;
            case "end" -> GroupStart.END;
            default -> GroupStart.after(Position.parse(text));
        };
    }
}
