package io.ridgeline.transport.libp2p.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import java.util.List;
import java.util.Optional;

/// The fields of a Protocol Buffers message, by number. All methods throw a [MalformedException]
/// for a value that is invalid or exceeds its limit. The caller limits the size of the message.
public record Fields(UnknownFieldSet all) {
    /// {@return the fields of an encoded message}
    public static Fields parse(byte[] message) {
        try {
            return new Fields(UnknownFieldSet.parseFrom(message));
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedException("invalid protobuf message: " + e.getMessage(), e);
        }
    }

    /// {@return the values of a field with bytes or messages}
    public List<byte[]> bytes(int field, int bytesMax) {
        return values(field, bytesMax).stream().map(ByteString::toByteArray).toList();
    }

    /// {@return the values of a field with strings}
    public List<String> strings(int field, int bytesMax) {
        List<ByteString> values = values(field, bytesMax);
        if (!values.stream().allMatch(ByteString::isValidUtf8)) {
            throw new MalformedException("field " + field + " is not UTF-8");
        }
        return values.stream().map(ByteString::toStringUtf8).toList();
    }

    /// {@return the value that counts for a field that is not repeated}
    public static <T> Optional<T> last(List<T> values) {
        return values.isEmpty() ? Optional.empty() : Optional.of(values.getLast());
    }

    private List<ByteString> values(int field, int bytesMax) {
        List<ByteString> values = all.getField(field).getLengthDelimitedList();
        if (values.stream().anyMatch(value -> value.size() > bytesMax)) {
            throw new MalformedException("field " + field + " exceeds " + bytesMax + " bytes");
        }
        return values;
    }
}
