package io.ridgeline.transport.libp2p.multiformats;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/// The protocols that a [Multiaddr] can consist of, and the encoding of their values (multicodec
/// table).
enum MultiaddrProtocol {
    IP4("ip4", 4, 4),
    TCP("tcp", 6, 2),
    IP6("ip6", 41, 16),
    IP6ZONE("ip6zone", 42, MultiaddrProtocol.LENGTH_PREFIXED),
    DNS("dns", 53, MultiaddrProtocol.LENGTH_PREFIXED),
    DNS4("dns4", 54, MultiaddrProtocol.LENGTH_PREFIXED),
    DNS6("dns6", 55, MultiaddrProtocol.LENGTH_PREFIXED),
    DNSADDR("dnsaddr", 56, MultiaddrProtocol.LENGTH_PREFIXED),
    UDP("udp", 273, 2),
    P2P_CIRCUIT("p2p-circuit", 290, 0),
    P2P("p2p", 421, MultiaddrProtocol.LENGTH_PREFIXED),
    TLS("tls", 448, 0),
    NOISE("noise", 454, 0),
    QUIC_V1("quic-v1", 461, 0),
    WS("ws", 477, 0),
    WSS("wss", 478, 0);

    /// The length of the value precedes it.
    static final int LENGTH_PREFIXED = -1;

    private static final int DNS_CHARACTERS_MAX = 253;

    private final String label;
    private final int code;
    private final int valueBytes;

    MultiaddrProtocol(String label, int code, int valueBytes) {
        this.label = label;
        this.code = code;
        this.valueBytes = valueBytes;
    }

    /// {@return the name in the text of an address}
    String label() {
        return label;
    }

    int code() {
        return code;
    }

    /// {@return the size of the value, 0 if there is none, or [#LENGTH_PREFIXED]}
    int valueBytes() {
        return valueBytes;
    }

    static Optional<MultiaddrProtocol> byLabel(String label) {
        // Many implementations still write the old name of /p2p.
        String current = label.equals("ipfs") ? "p2p" : label;
        return Arrays.stream(values()).filter(each -> each.label.equals(current)).findFirst();
    }

    static Optional<MultiaddrProtocol> byCode(int code) {
        return Arrays.stream(values()).filter(each -> each.code == code).findFirst();
    }

    /// {@return a value as bytes}
    ///
    /// @throws MalformedException if the text is invalid for this protocol
    byte[] encodeValue(String text) {
        try {
            return switch (this) {
                case IP4 -> Inet4Address.ofLiteral(text).getAddress();
                case IP6 -> ip6(text);
                case TCP, UDP -> port(text);
                case P2P -> PeerId.parse(text).toBytes();
                case IP6ZONE, DNS, DNS4, DNS6, DNSADDR -> hostName(text);
                case P2P_CIRCUIT, TLS, NOISE, QUIC_V1, WS, WSS -> new byte[0];
            };
        } catch (IllegalArgumentException e) {
            throw new MalformedException("invalid value of /" + label + ": \"" + text + "\"", e);
        }
    }

    /// {@return a value as text}
    ///
    /// @throws MalformedException if the bytes are invalid for this protocol
    String decodeValue(byte[] bytes) {
        return switch (this) {
            case IP4 -> address(bytes).getHostAddress();
            case IP6 -> {
                if (address(bytes) instanceof Inet4Address mapped) {
                    throw new MalformedException(
                            "/ip6 has the IPv4 address " + mapped.getHostAddress());
                }
                yield canonicalIp6(bytes);
            }
            case TCP, UDP -> Integer.toString(ByteBuffer.wrap(bytes).getShort() & 0xffff);
            case P2P -> PeerId.fromBytes(bytes).toString();
            case IP6ZONE, DNS, DNS4, DNS6, DNSADDR -> {
                String text = new String(bytes, StandardCharsets.US_ASCII);
                hostName(text);
                yield text;
            }
            case P2P_CIRCUIT, TLS, NOISE, QUIC_V1, WS, WSS -> "";
        };
    }

    private static byte[] ip6(String text) {
        byte[] bytes = Inet6Address.ofLiteral(text).getAddress();
        if (bytes.length != IP6.valueBytes || text.indexOf('%') >= 0) {
            throw new IllegalArgumentException("not a plain IPv6 address");
        }
        return bytes;
    }

    private static byte[] port(String text) {
        int port = Integer.parseInt(text);
        if (port < 0 || port > 0xffff) {
            throw new IllegalArgumentException("port " + port + " is out of range");
        }
        return ByteBuffer.allocate(2).putShort((short) port).array();
    }

    private static byte[] hostName(String text) {
        boolean plain =
                text.chars().allMatch(c -> c > ' ' && c < 0x7f && c != '/')
                        && !text.isEmpty()
                        && text.length() <= DNS_CHARACTERS_MAX;
        if (!plain) {
            throw new MalformedException("invalid host name: \"" + text + "\"");
        }
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    private static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new MalformedException("invalid IP address", e);
        }
    }

    /// {@return the canonical text of an IPv6 address, in which `::` replaces the longest run of
    /// two or more zero groups (RFC 5952)}
    private static String canonicalIp6(byte[] bytes) {
        int[] groups = new int[8];
        ByteBuffer in = ByteBuffer.wrap(bytes);
        for (int i = 0; i < groups.length; i++) {
            groups[i] = in.getShort() & 0xffff;
        }
        int start = 0;
        int length = 1;
        for (int i = 0; i < groups.length; i++) {
            int end = i;
            while (end < groups.length && groups[end] == 0) {
                end++;
            }
            if (end - i > length) {
                start = i;
                length = end - i;
            }
        }
        StringBuilder text = new StringBuilder();
        int i = 0;
        while (i < groups.length) {
            if (length > 1 && i == start) {
                text.append("::");
                i += length;
            } else {
                boolean first = text.isEmpty() || text.charAt(text.length() - 1) == ':';
                text.append(first ? "" : ":").append(Integer.toHexString(groups[i]));
                i++;
            }
        }
        return text.toString();
    }
}
