package io.ridgeline.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.ridgeline.spi.schema.ParsedSchema;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/// Outlines a message and the types that it uses, in the style of a `.proto` file. Types have their
/// full names; options, defaults and comments are left out.
final class ProtobufText {
    private final StringBuilder out = new StringBuilder();
    private final Deque<GenericDescriptor> pending = new ArrayDeque<>();
    private final Set<GenericDescriptor> seen = new HashSet<>();

    private ProtobufText() {}

    /// {@return the outline; empty if it would be too long}
    static Optional<String> of(Descriptor message) {
        ProtobufText text = new ProtobufText();
        text.seen.add(message);
        text.pending.add(message);
        while (!text.pending.isEmpty() && !text.isTooLong()) {
            GenericDescriptor type = text.pending.remove();
            if (type instanceof EnumDescriptor constants) {
                text.enumeration(constants);
            } else {
                text.message((Descriptor) type);
            }
        }
        return text.isTooLong() ? Optional.empty() : Optional.of(text.out.toString().strip());
    }

    private boolean isTooLong() {
        return out.length() > ParsedSchema.TEXT_LENGTH_MAX;
    }

    private void enumeration(EnumDescriptor type) {
        out.append("enum ").append(type.getFullName()).append(" {\n");
        for (EnumValueDescriptor value : type.getValues()) {
            out.append("  " + value.getName() + " = " + value.getNumber() + ";\n");
        }
        out.append("}\n\n");
    }

    private void message(Descriptor type) {
        out.append("message ").append(type.getFullName()).append(" {\n");
        for (FieldDescriptor field : type.getFields()) {
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (oneof == null) {
                field("  ", field);
            } else if (oneof.getField(0).equals(field)) {
                out.append("  oneof ").append(oneof.getName()).append(" {\n");
                oneof.getFields().forEach(member -> field("    ", member));
                out.append("  }\n");
            }
        }
        out.append("}\n\n");
    }

    private void field(String indentation, FieldDescriptor field) {
        if (!isTooLong()) {
            out.append(indentation + label(field) + typeOf(field));
            out.append(" " + field.getName() + " = " + field.getNumber() + ";\n");
        }
    }

    private static String label(FieldDescriptor field) {
        if (field.isRepeated()) {
            return isMap(field) ? "" : "repeated ";
        } else if (field.isRequired()) {
            return "required ";
        }
        return field.toProto().getProto3Optional() ? "optional " : "";
    }

    private static boolean isMap(FieldDescriptor field) {
        return field.isMapField() && field.getMessageType().getFields().size() == 2;
    }

    private String typeOf(FieldDescriptor field) {
        if (!isMap(field)) {
            return elementTypeOf(field);
        }
        var entry = field.getMessageType().getFields();
        return "map<" + elementTypeOf(entry.get(0)) + ", " + elementTypeOf(entry.get(1)) + ">";
    }

    private String elementTypeOf(FieldDescriptor field) {
        return switch (field.getType()) {
            case MESSAGE, GROUP -> use(field.getMessageType());
            case ENUM -> use(field.getEnumType());
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    /// {@return the name of a type} Adds it to the outline, unless it is a well-known one.
    private String use(GenericDescriptor type) {
        if (!type.getFullName().startsWith("google.protobuf.") && seen.add(type)) {
            pending.add(type);
        }
        return type.getFullName();
    }
}
