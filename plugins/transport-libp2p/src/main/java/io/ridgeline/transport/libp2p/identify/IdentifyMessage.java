package io.ridgeline.transport.libp2p.identify;

import static com.google.protobuf.ByteString.copyFrom;
import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.UnknownFieldSet;
import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import io.ridgeline.transport.libp2p.multiformats.Multiaddr;
import io.ridgeline.transport.libp2p.protobuf.Fields;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The message of libp2p's identify protocol, in which a peer describes itself. Fields that are
/// missing in a push are unchanged.
final class IdentifyMessage {
    static final int BYTES_MAX = 8 * 1024;

    private static final int PUBLIC_KEY = 1;
    private static final int LISTEN_ADDRESSES = 2;
    private static final int PROTOCOLS = 3;
    private static final int OBSERVED_ADDRESS = 4;
    private static final int PROTOCOL_VERSION = 5;
    private static final int AGENT_VERSION = 6;

    private static final int ADDRESSES_MAX = 32;
    private static final int PROTOCOLS_MAX = 256;
    private static final int TEXT_BYTES_MAX = 256;

    private Optional<byte[]> publicKey = Optional.empty();
    private Optional<String> protocolVersion = Optional.empty();
    private Optional<String> agentVersion = Optional.empty();
    private Optional<Multiaddr> observed = Optional.empty();
    private final List<Multiaddr> addresses = new ArrayList<>();
    private final List<String> protocols = new ArrayList<>();

    /// {@return the encoded description of this node}
    static byte[] encode(
            byte[] publicKey,
            String protocolVersion,
            String agentVersion,
            List<Multiaddr> addresses,
            List<String> protocols,
            Multiaddr observed) {
        UnknownFieldSet.Builder out = UnknownFieldSet.newBuilder();
        addresses.forEach(
                each -> out.mergeLengthDelimitedField(LISTEN_ADDRESSES, copyFrom(each.toBytes())));
        protocols.forEach(each -> out.mergeLengthDelimitedField(PROTOCOLS, copyFromUtf8(each)));
        return out.mergeLengthDelimitedField(PUBLIC_KEY, copyFrom(publicKey))
                .mergeLengthDelimitedField(OBSERVED_ADDRESS, copyFrom(observed.toBytes()))
                .mergeLengthDelimitedField(PROTOCOL_VERSION, copyFromUtf8(protocolVersion))
                .mergeLengthDelimitedField(AGENT_VERSION, copyFromUtf8(agentVersion))
                .build()
                .toByteArray();
    }

    /// Adds the fields of a message to those of earlier ones.
    void merge(byte[] message) {
        Fields fields = Fields.parse(message);
        publicKey = Fields.last(fields.bytes(PUBLIC_KEY, BYTES_MAX)).or(this::publicKey);
        fields.bytes(LISTEN_ADDRESSES, BYTES_MAX)
                .forEach(each -> address(each).ifPresent(this::add));
        fields.strings(PROTOCOLS, TEXT_BYTES_MAX).forEach(this::add);
        fields.bytes(OBSERVED_ADDRESS, BYTES_MAX).forEach(each -> observed = address(each));
        protocolVersion =
                Fields.last(fields.strings(PROTOCOL_VERSION, TEXT_BYTES_MAX))
                        .or(this::protocolVersion);
        agentVersion =
                Fields.last(fields.strings(AGENT_VERSION, TEXT_BYTES_MAX)).or(this::agentVersion);
    }

    private static Optional<Multiaddr> address(byte[] bytes) {
        try {
            return Optional.of(Multiaddr.fromBytes(bytes));
        } catch (MalformedException _) {
            // Peers may have addresses of unsupported protocols.
            return Optional.empty();
        }
    }

    private void add(Multiaddr address) {
        if (addresses.size() < ADDRESSES_MAX) {
            addresses.add(address);
        }
    }

    private void add(String protocol) {
        if (protocols.size() == PROTOCOLS_MAX) {
            throw new MalformedException("more than " + PROTOCOLS_MAX + " protocols");
        }
        protocols.add(protocol);
    }

    Optional<byte[]> publicKey() {
        return publicKey;
    }

    Optional<String> protocolVersion() {
        return protocolVersion;
    }

    Optional<String> agentVersion() {
        return agentVersion;
    }

    Optional<Multiaddr> observed() {
        return observed;
    }

    List<Multiaddr> addresses() {
        return addresses;
    }

    List<String> protocols() {
        return protocols;
    }
}
