package io.ridgeline.runtime.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/// A response message that is already encoded.
public final class EncodedMessage {
    private final byte[] bytes;
    private final int offset;
    private final int length;

    EncodedMessage(byte[] bytes, int offset, int length) {
        this.bytes = bytes;
        this.offset = offset;
        this.length = length;
    }

    /// {@return a message with the given bytes, which must not change afterwards}
    public static EncodedMessage of(byte[] bytes) {
        return new EncodedMessage(bytes, 0, bytes.length);
    }

    /// {@return the message as an object}
    public <M> M as(Parser<M> parser) {
        try {
            return parser.parseFrom(bytes, offset, length);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("this node has written a malformed message", e);
        }
    }

    /// {@return the length in bytes}
    public int length() {
        return length;
    }

    /// Sends the bytes unchanged.
    public static final MethodDescriptor.Marshaller<EncodedMessage> MARSHALLER =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(EncodedMessage message) {
                    return new Stream(message);
                }

                @Override
                public EncodedMessage parse(InputStream stream) {
                    try {
                        return EncodedMessage.of(stream.readAllBytes());
                    } catch (IOException e) {
                        throw new java.io.UncheckedIOException(e);
                    }
                }
            };

    /// Lets gRPC read the bytes with a single copy.
    private static final class Stream extends ByteArrayInputStream
            implements Drainable, KnownLength {
        Stream(EncodedMessage message) {
            super(message.bytes, message.offset, message.length);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int rest = count - pos;
            target.write(buf, pos, rest);
            pos = count;
            return rest;
        }
    }
}
