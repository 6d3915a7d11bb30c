package io.ridgeline.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/// Decides whether a reader's message can be parsed from the data of a writer's message without
/// changing a value, by the rules in `docs/reference/schemas.md`.
final class ProtobufCompatibility {
    private static final int COMPARISONS_MAX = 100_000;

    /// For a type, another one with the same encoding and more values.
    private static final Map<FieldDescriptor.Type, FieldDescriptor.Type> WIDER =
            Map.of(
                    FieldDescriptor.Type.INT32, FieldDescriptor.Type.INT64,
                    FieldDescriptor.Type.UINT32, FieldDescriptor.Type.UINT64,
                    FieldDescriptor.Type.SINT32, FieldDescriptor.Type.SINT64,
                    FieldDescriptor.Type.STRING, FieldDescriptor.Type.BYTES);

    private final List<String> problems = new ArrayList<>();
    private final Queue<Comparison> open = new ArrayDeque<>();
    private final Set<Comparison> seen = new HashSet<>();

    private record Comparison(Descriptor reader, Descriptor writer) {}

    private ProtobufCompatibility() {}

    /// {@return the incompatibilities}
    static List<String> check(Descriptor reader, Descriptor writer) {
        ProtobufCompatibility check = new ProtobufCompatibility();
        check.compareMessages(reader.getFullName(), reader, writer);
        while (!check.open.isEmpty()) {
            if (check.seen.size() > COMPARISONS_MAX) {
                return List.of(reader.getFullName() + ": cannot judge messages of this complexity");
            }
            Comparison next = check.open.remove();
            check.compare(next.reader(), next.writer());
        }
        return check.problems;
    }

    private void compareMessages(String place, Descriptor reader, Descriptor writer) {
        Comparison comparison = new Comparison(reader, writer);
        if (haveOtherMeanings(reader, writer)) {
            problems.add(
                    "%s: its type is %s for the reader, but %s for the writer"
                            .formatted(place, reader.getFullName(), writer.getFullName()));
        } else if (seen.add(comparison)) {
            open.add(comparison);
        }
    }

    /// {@return whether the name of a message defines what its fields mean} `Timestamp` and
    /// `Duration` have the same ones.
    private static boolean isStandard(Descriptor message) {
        String group = message.getFile().getPackage();
        return group.equals("google.protobuf") || group.equals("google.type");
    }

    private static boolean isWrapper(Descriptor message) {
        return message.getFile().getName().equals("google/protobuf/wrappers.proto");
    }

    private static boolean haveOtherMeanings(Descriptor reader, Descriptor writer) {
        return !reader.getFullName().equals(writer.getFullName())
                && !reader.getFields().isEmpty()
                && !writer.getFields().isEmpty()
                && Stream.of(reader, writer)
                        .anyMatch(message -> isStandard(message) && !isWrapper(message));
    }

    private void compare(Descriptor reader, Descriptor writer) {
        for (FieldDescriptor read : reader.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            FieldDescriptor namesake = writer.findFieldByName(read.getName());
            if (namesake != null && namesake.getNumber() != read.getNumber()) {
                report(
                        read,
                        "its number is %d for the reader, but %d for the writer"
                                .formatted(read.getNumber(), namesake.getNumber()));
            } else if (read.isRequired() && (written == null || !written.isRequired())) {
                report(read, "the reader requires it, the writer does not");
            } else if (written != null) {
                compare(read, written);
            }
        }
        reader.getRealOneofs().forEach(oneof -> compare(oneof, writer));
        writer.getRealOneofs().forEach(oneof -> compareMembers(reader, oneof));
    }

    /// A reader would take a member that it lacks for a oneof that is not set. It may lack the
    /// whole oneof.
    private void compareMembers(Descriptor reader, OneofDescriptor written) {
        boolean isKept =
                reader.getRealOneofs().stream()
                                .anyMatch(read -> read.getName().equals(written.getName()))
                        || written.getFields().stream()
                                .map(member -> reader.findFieldByNumber(member.getNumber()))
                                .anyMatch(read ->
                                        read != null && read.getRealContainingOneof() != null);
        for (FieldDescriptor member : written.getFields()) {
            if (isKept && reader.findFieldByNumber(member.getNumber()) == null) {
                problems.add(
                        "%s: the reader lacks its member %s; mark it as deprecated instead of removing it"
                                .formatted(written.getFullName(), member.getName()));
            }
        }
    }

    private void compare(FieldDescriptor read, FieldDescriptor written) {
        boolean isWidened = WIDER.get(written.getType()) == read.getType();
        if ((read.getType() != written.getType() && !isWidened)
                || read.isRepeated() != written.isRepeated()
                || read.isMapField() != written.isMapField()) {
            report(
                    read,
                    "its type is %s for the reader, but %s for the writer"
                            .formatted(typeOf(read), typeOf(written)));
        } else if (read.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            compareMessages(read.getFullName(), read.getMessageType(), written.getMessageType());
        } else if (!defaultOf(read).equals(defaultOf(written))) {
            report(read, "reader and writer have different defaults");
        } else if (read.getType() == FieldDescriptor.Type.ENUM) {
            written.getEnumType().getValues().forEach(value -> compare(read, value));
        }
    }

    private void compare(FieldDescriptor read, EnumValueDescriptor written) {
        EnumValueDescriptor namesake = read.getEnumType().findValueByName(written.getName());
        if (namesake != null && namesake.getNumber() != written.getNumber()) {
            report(read, "reader and writer have different numbers for " + written.getName());
        } else if (read.legacyEnumFieldTreatedAsClosed()
                && read.getEnumType().findValueByNumber(written.getNumber()) == null) {
            report(read, "the reader's closed enum lacks " + written.getName());
        }
    }

    /// A reader keeps only one field of a oneof.
    private void compare(OneofDescriptor oneof, Descriptor writer) {
        long independent =
                oneof.getFields().stream()
                        .map(read -> writer.findFieldByNumber(read.getNumber()))
                        .filter(Objects::nonNull)
                        .map(written ->
                                written.getRealContainingOneof() == null
                                        ? written.getName()
                                        : written.getRealContainingOneof().getName())
                        .distinct()
                        .count();
        if (independent > 1) {
            problems.add(oneof.getFullName() + ": the writer can set several fields of this oneof");
        }
    }

    private static String defaultOf(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.ENUM
                        && field.getDefaultValue() instanceof EnumValueDescriptor value
                ? Integer.toString(value.getNumber())
                : field.toProto().getDefaultValue();
    }

    static String typeOf(FieldDescriptor field) {
        return field.isMapField()
                ? "map"
                : (field.isRepeated() ? "repeated " : "")
                        + field.getType().name().toLowerCase(Locale.ROOT);
    }

    private void report(FieldDescriptor field, String problem) {
        problems.add(field.getFullName() + ": " + problem);
    }
}
