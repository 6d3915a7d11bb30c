package io.ridgeline.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.WireFormat;
import io.ridgeline.spi.schema.ParsedSchema;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Turns the binary encoding of a message into JSON for people. Unlike in ProtoJSON, fields keep
/// their declared names, and 64-bit integers are numbers. Fields that the data lacks are left out.
///
/// The library's own printers use reflection, which native executables would have to declare.
final class ProtobufJson {
    /// Limits the memory for the values, each of which can take a single byte of the data.
    private static final int VALUES_MAX = 200_000;

    private final CodedInputStream in;
    private final StringBuilder out = new StringBuilder();
    private int valuesLeft = VALUES_MAX;

    /// A message with the values of its fields. A field that is not repeated has one.
    private record Node(Descriptor type, SortedMap<FieldDescriptor, List<Object>> fields) {
        Node(Descriptor type) {
            this(type, new TreeMap<>(Comparator.comparingInt(FieldDescriptor::getIndex)));
        }

        /// {@return the value of a field with this number, or else its default}
        Object get(int number) {
            FieldDescriptor field = type.findFieldByNumber(number);
            if (field == null) {
                return "";
            }
            List<Object> values = fields.getOrDefault(field, List.of());
            if (!values.isEmpty()) {
                return values.getLast();
            }
            return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE
                    ? new Node(field.getMessageType())
                    : field.getDefaultValue();
        }
    }

    private ProtobufJson(CodedInputStream in) {
        this.in = in;
    }

    /// {@return the JSON; empty if the data does not match, or the text would be too long}
    static Optional<String> of(Descriptor message, ByteBuffer data) {
        // After this check, all fields are declared, and the depth is limited.
        if (ProtobufDataCheck.run(message, data.duplicate()).isPresent()) {
            return Optional.empty();
        }
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        ProtobufJson json = new ProtobufJson(CodedInputStream.newInstance(bytes));
        try {
            json.write(json.readMessage(new Node(message), 0));
            json.checkLimits();
            return Optional.of(json.out.toString());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private void checkLimits() throws IOException {
        if (valuesLeft < 0 || out.length() > ParsedSchema.TEXT_LENGTH_MAX) {
            throw new IOException("the text is too long");
        }
    }

    /// @param endTag the tag that ends a group; 0 for a message
    private Node readMessage(Node node, int endTag) throws IOException {
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            FieldDescriptor field =
                    node.type().findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            OneofDescriptor oneof = field.getContainingOneof();
            if (oneof != null) {
                node.fields()
                        .keySet()
                        .removeIf(other ->
                                !other.equals(field) && oneof.equals(other.getContainingOneof()));
            }
            List<Object> values = node.fields().computeIfAbsent(field, _ -> new ArrayList<>());
            if (WireFormat.getTagWireType(tag) == field.getLiteType().getWireType()) {
                readValue(field, values);
            } else {
                int outer = in.pushLimit(in.readRawVarint32());
                while (!in.isAtEnd()) {
                    readValue(field, values);
                }
                in.popLimit(outer);
            }
        }
        return node;
    }

    /// A single field that occurs again replaces its value, or is merged into it if it is a
    /// message.
    private void readValue(FieldDescriptor field, List<Object> values) throws IOException {
        valuesLeft--;
        checkLimits();
        Object earlier = field.isRepeated() || values.isEmpty() ? null : values.removeLast();
        Object value =
                switch (field.getType()) {
                    case INT32 -> in.readInt32();
                    case INT64 -> in.readInt64();
                    case UINT32 -> Integer.toUnsignedLong(in.readUInt32());
                    case UINT64 -> new BigInteger(Long.toUnsignedString(in.readUInt64()));
                    case SINT32 -> in.readSInt32();
                    case SINT64 -> in.readSInt64();
                    case FIXED32 -> Integer.toUnsignedLong(in.readFixed32());
                    case FIXED64 -> new BigInteger(Long.toUnsignedString(in.readFixed64()));
                    case SFIXED32 -> in.readSFixed32();
                    case SFIXED64 -> in.readSFixed64();
                    case FLOAT -> in.readFloat();
                    case DOUBLE -> in.readDouble();
                    case BOOL -> in.readBool();
                    case BYTES -> in.readBytes();
                    case STRING -> in.readString();
                    case ENUM -> field.getEnumType().findValueByNumber(in.readEnum());
                    case GROUP, MESSAGE ->
                            readNested(
                                    field,
                                    earlier instanceof Node node
                                            ? node
                                            : new Node(field.getMessageType()));
                };
        values.add(value);
    }

    private Node readNested(FieldDescriptor field, Node node) throws IOException {
        if (field.getType() == FieldDescriptor.Type.GROUP) {
            return readMessage(node, (field.getNumber() << 3) | WireFormat.WIRETYPE_END_GROUP);
        }
        int outer = in.pushLimit(in.readRawVarint32());
        readMessage(node, 0);
        in.popLimit(outer);
        return node;
    }

    private void write(Object value) throws IOException {
        checkLimits();
        switch (value) {
            case Node node -> write(timestamp(node).orElseGet(() -> members(node)));
            case Map<?, ?> members -> {
                out.append('{');
                String separator = "";
                for (Map.Entry<?, ?> member : members.entrySet()) {
                    out.append(separator);
                    quote(member.getKey().toString());
                    out.append(':');
                    write(member.getValue());
                    separator = ",";
                }
                out.append('}');
            }
            case List<?> elements -> {
                out.append('[');
                for (int i = 0; i < elements.size(); i++) {
                    out.append(i == 0 ? "" : ",");
                    write(elements.get(i));
                }
                out.append(']');
            }
            case Number number when Double.isFinite(number.doubleValue()) -> out.append(number);
            case Boolean flag -> out.append(flag);
            case ByteString bytes -> quote(Base64.getEncoder().encodeToString(bytes.toByteArray()));
            case EnumValueDescriptor constant -> quote(constant.getName());
            default -> quote(value.toString());
        }
    }

    private static Optional<Object> timestamp(Node node) {
        if (node.type().getFullName().equals("google.protobuf.Timestamp")
                && node.get(1) instanceof Long seconds
                && node.get(2) instanceof Integer nanos) {
            try {
                return Optional.of(Instant.ofEpochSecond(seconds, nanos));
            } catch (DateTimeException | ArithmeticException _) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    private static Map<String, Object> members(Node node) {
        Map<String, Object> members = new LinkedHashMap<>();
        node.fields()
                .forEach((field, values) -> members.put(field.getName(), member(field, values)));
        return members;
    }

    private static Object member(FieldDescriptor field, List<Object> values) {
        if (!field.isMapField()) {
            return field.isRepeated() ? values : values.getLast();
        }
        Map<String, Object> entries = new LinkedHashMap<>();
        values.forEach(
                entry -> entries.put(((Node) entry).get(1).toString(), ((Node) entry).get(2)));
        return entries;
    }

    private void quote(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"', '\\' -> out.append('\\').append(c);
                case '\n' -> out.append("\\n");
                default -> {
                    if (c < ' ') {
                        out.append("\\u").append(HexFormat.of().toHexDigits(c));
                    } else {
                        out.append(c);
                    }
                }
            }
        }
        out.append('"');
    }
}
