package io.ridgeline.transport.libp2p.identity;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import io.ridgeline.transport.libp2p.protobuf.Fields;

/// The libp2p messages `PublicKey` and `PrivateKey`, which have the same fields.
final class KeyMessage {
    private static final int TYPE = 1;
    private static final int DATA = 2;
    private static final int ED25519 = 1;

    private KeyMessage() {}

    static byte[] encode(byte[] data) {
        return UnknownFieldSet.newBuilder()
                .mergeVarintField(TYPE, ED25519)
                .mergeLengthDelimitedField(DATA, ByteString.copyFrom(data))
                .build()
                .toByteArray();
    }

    /// {@return the data of an Ed25519 key}
    ///
    /// @param kind `public` or `private`, for errors
    static byte[] decode(byte[] message, String kind) {
        Fields fields = Fields.parse(message);
        for (int field : fields.all().asMap().keySet()) {
            if (field != TYPE && field != DATA) {
                throw new MalformedException(
                        "unexpected field " + field + " in a " + kind + " key");
            }
        }
        long type = Fields.last(fields.all().getField(TYPE).getVarintList()).orElse(-1L);
        if (type != ED25519) {
            throw new MalformedException("key type " + type + ", expected 1 (Ed25519)");
        }
        return Fields.last(fields.bytes(DATA, message.length)).orElse(new byte[0]);
    }
}
