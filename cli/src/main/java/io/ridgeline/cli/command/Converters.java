package io.ridgeline.cli.command;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.client.Position;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Connects options to the one reader of their kind of value. `ValueFormsTest` gives every option
/// all forms of its kind.
public final class Converters {
    private Converters() {}

    /// Gives a UUID its canonical form.
    public static final class Id implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return Ids.parse(text)
                    .orElseThrow(() -> new TypeConversionException("'" + text + "' is not a UUID"))
                    .toString();
        }
    }

    public static final class Time implements ITypeConverter<TimeOptions.Value> {
        @Override
        public TimeOptions.Value convert(String text) {
            return new TimeOptions.Value(text);
        }
    }

    /// Accepts an ordinal also with the quotes of JSON.
    public static final class Ordinal implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            try {
                long ordinal = Long.parseLong(unquoted(text));
                if (ordinal >= 0) {
                    return ordinal;
                }
            } catch (NumberFormatException _) {
                // Reported below.
            }
            throw new TypeConversionException(
                    "'" + text + "' is not an ordinal: a whole number from 0, as --json prints it");
        }
    }

    /// Accepts a checkpoint also with the quotes of JSON, or wrapped over several lines.
    public static final class Checkpoint implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            if (text.contains(":")) {
                throw new TypeConversionException(
                        "'" + text + "' is not a checkpoint; a position goes into --from");
            }
            return unquoted(text);
        }
    }

    /// {@return a value without white space and without the quotes of JSON}
    public static String unquoted(String text) {
        return text.replaceAll("\\s", "").replaceFirst("^\"(.*)\"$", "$1");
    }

    static final class Servers implements ITypeConverter<ServerList> {
        @Override
        public ServerList convert(String text) {
            return ServerList.parse(text);
        }
    }

    public static final class Prefixes implements ITypeConverter<Prefix> {
        @Override
        public Prefix convert(String text) {
            return new Prefix(text);
        }
    }

    public static final class Positions implements ITypeConverter<Position> {
        @Override
        public Position convert(String text) {
            try {
                return position(text);
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }

    /// Gives a position its canonical form, and leaves numbers and words to the command.
    public static final class Start implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return text.contains(":") ? new Positions().convert(text).toString() : text.strip();
        }
    }

    /// {@return a position, also one with the quotes of JSON, or wrapped over several lines}
    ///
    /// @throws IllegalArgumentException if it is something else
    public static Position position(String text) {
        try {
            return Position.parse(unquoted(text));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'%s' is not a position, such as 7:0:1234 or CLUSTER/0:0:12,1:0:7"
                            .formatted(text),
                    e);
        }
    }
}
