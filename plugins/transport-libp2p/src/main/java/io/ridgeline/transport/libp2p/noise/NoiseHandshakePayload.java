package io.ridgeline.transport.libp2p.noise;

import static com.google.protobuf.ByteString.copyFrom;
import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.transport.libp2p.protobuf.Fields;
import java.util.ArrayList;
import java.util.List;

/// The libp2p payload of a handshake message (`NoiseHandshakePayload`): the peer's identity, its
/// signature, and the muxers that it supports.
final class NoiseHandshakePayload {
    static final int BYTES_MAX = 4096;

    private static final int IDENTITY_KEY = 1;
    private static final int IDENTITY_SIG = 2;
    private static final int EXTENSIONS = 4;
    private static final int STREAM_MUXERS = 2;
    private static final int KEY_BYTES_MAX = 1024;
    private static final int MUXERS_MAX = 32;
    private static final int MUXER_BYTES_MAX = 256;

    private final byte[] identityKey;
    private final byte[] signature;
    private final List<String> muxers;

    NoiseHandshakePayload(byte[] identityKey, byte[] signature, List<String> muxers) {
        this.identityKey = identityKey;
        this.signature = signature;
        this.muxers = List.copyOf(muxers);
    }

    /// {@return the decoded payload; missing fields are empty}
    static NoiseHandshakePayload decode(byte[] message) {
        if (message.length > BYTES_MAX) {
            throw new HandshakeException(
                    HandshakeFailure.MALFORMED,
                    "payload of " + message.length + " bytes exceeds the limit of " + BYTES_MAX);
        }
        Fields fields = Fields.parse(message);
        List<String> muxers = new ArrayList<>();
        for (byte[] extensions : fields.bytes(EXTENSIONS, BYTES_MAX)) {
            muxers.addAll(Fields.parse(extensions).strings(STREAM_MUXERS, MUXER_BYTES_MAX));
        }
        if (muxers.size() > MUXERS_MAX) {
            throw new HandshakeException(
                    HandshakeFailure.MALFORMED, "more than " + MUXERS_MAX + " muxers");
        }
        return new NoiseHandshakePayload(
                Fields.last(fields.bytes(IDENTITY_KEY, KEY_BYTES_MAX)).orElse(new byte[0]),
                Fields.last(fields.bytes(IDENTITY_SIG, KEY_BYTES_MAX)).orElse(new byte[0]),
                muxers);
    }

    byte[] encode() {
        UnknownFieldSet.Builder out =
                UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(IDENTITY_KEY, copyFrom(identityKey))
                        .mergeLengthDelimitedField(IDENTITY_SIG, copyFrom(signature));
        if (!muxers.isEmpty()) {
            UnknownFieldSet.Builder extensions = UnknownFieldSet.newBuilder();
            muxers.forEach(muxer ->
                    extensions.mergeLengthDelimitedField(STREAM_MUXERS, copyFromUtf8(muxer)));
            out.mergeLengthDelimitedField(EXTENSIONS, extensions.build().toByteString());
        }
        return out.build().toByteArray();
    }

    byte[] identityKey() {
        return identityKey;
    }

    byte[] signature() {
        return signature;
    }

    List<String> muxers() {
        return muxers;
    }
}
