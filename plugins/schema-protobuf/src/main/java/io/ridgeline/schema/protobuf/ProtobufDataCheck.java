package io.ridgeline.schema.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Optional;

/// Checks that data is a message in the binary encoding, with declared fields only.
///
/// A parser would keep undeclared fields and those of another wire type as unknown fields, and so
/// accept almost any other message. It would also create an object for every two bytes of hostile
/// data.
final class ProtobufDataCheck {
    /// The default limit of the parsers.
    private static final int DEPTH_MAX = 100;

    private final CodedInputStream in;
    private final Deque<String> path = new ArrayDeque<>();

    private ProtobufDataCheck(CodedInputStream in) {
        this.in = in;
    }

    /// {@return the first mismatch; empty if there is none}
    static Optional<String> run(Descriptor message, ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        ProtobufDataCheck check = new ProtobufDataCheck(CodedInputStream.newInstance(bytes));
        try {
            check.message(message, 0);
            return Optional.empty();
        } catch (InvalidProtocolBufferException _) {
            return check.mismatch("the encoding is malformed or incomplete");
        } catch (IOException e) {
            return check.mismatch(String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> mismatch(String problem) {
        path.addFirst("$");
        return Optional.of(String.join(".", path) + ": " + problem);
    }

    /// @param endTag the tag that ends a group; 0 for a message
    private void message(Descriptor message, int endTag) throws IOException {
        if (path.size() > DEPTH_MAX) {
            throw new IOException("the messages are nested too deeply");
        }
        BitSet present = new BitSet();
        for (int tag = in.readTag(); tag != endTag; tag = in.readTag()) {
            int number = WireFormat.getTagFieldNumber(tag);
            FieldDescriptor field = message.findFieldByNumber(number);
            if (field == null) {
                throw new IOException(message.getFullName() + " has no field " + number);
            }
            present.set(field.getIndex());
            path.addLast(field.getName());
            field(field, WireFormat.getTagWireType(tag));
            path.removeLast();
        }
        for (FieldDescriptor field : message.getFields()) {
            if (field.isRequired() && !present.get(field.getIndex())) {
                throw new IOException("the required field " + field.getName() + " is missing");
            }
        }
    }

    private void field(FieldDescriptor field, int wireType) throws IOException {
        if (wireType == field.getLiteType().getWireType()) {
            value(field);
        } else if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && field.isPackable()) {
            int outer = enter();
            while (!in.isAtEnd()) {
                value(field);
            }
            in.popLimit(outer);
        } else {
            throw new IOException(
                    "the value is not of the type " + ProtobufCompatibility.typeOf(field));
        }
    }

    private void value(FieldDescriptor field) throws IOException {
        switch (field.getType()) {
            case INT32, INT64, UINT32, UINT64, SINT32, SINT64, BOOL -> in.readRawVarint64();
            case FIXED32, SFIXED32, FLOAT -> in.readRawLittleEndian32();
            case FIXED64, SFIXED64, DOUBLE -> in.readRawLittleEndian64();
            case BYTES -> in.skipRawBytes(in.readRawVarint32());
            case STRING -> in.readStringRequireUtf8();
            case ENUM -> {
                if (field.getEnumType().findValueByNumber(in.readEnum()) == null) {
                    throw new IOException(field.getEnumType().getFullName() + " has no such value");
                }
            }
            case GROUP ->
                    message(
                            field.getMessageType(),
                            (field.getNumber() << 3) | WireFormat.WIRETYPE_END_GROUP);
            case MESSAGE -> {
                int outer = enter();
                message(field.getMessageType(), 0);
                in.popLimit(outer);
            }
        }
    }

    /// Limits the input to a value with a length, and returns the previous limit.
    private int enter() throws IOException {
        return in.pushLimit(in.readRawVarint32());
    }
}
