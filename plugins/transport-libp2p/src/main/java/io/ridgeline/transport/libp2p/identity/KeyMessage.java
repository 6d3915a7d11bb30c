package io.ridgeline.transport.libp2p.identity;

import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import io.ridgeline.transport.libp2p.protobuf.ProtobufReader;
import io.ridgeline.transport.libp2p.protobuf.ProtobufWriter;

/// The libp2p messages `PublicKey` and `PrivateKey`, which have the same fields.
final class KeyMessage {
    private static final int TYPE = 1;
    private static final int DATA = 2;
    private static final int ED25519 = 1;

    private KeyMessage() {}

    static byte[] encode(byte[] data) {
        return new ProtobufWriter().varint(TYPE, ED25519).bytes(DATA, data).toBytes();
    }

    /// {@return the data of an Ed25519 key}
    ///
    /// @param kind `public` or `private`, for errors
    static byte[] decode(byte[] message, String kind) {
        ProtobufReader reader = new ProtobufReader(message);
        long type = -1;
        byte[] data = {};
        for (int field = reader.nextField(); field != 0; field = reader.nextField()) {
            switch (field) {
                case TYPE -> type = reader.varint();
                case DATA -> data = reader.bytes(message.length);
                default ->
                        throw new MalformedException(
                                "unexpected field " + field + " in a " + kind + " key");
            }
        }
        if (type != ED25519) {
            throw new MalformedException("key type " + type + ", expected 1 (Ed25519)");
        }
        return data;
    }
}
