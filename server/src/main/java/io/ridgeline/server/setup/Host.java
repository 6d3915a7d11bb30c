package io.ridgeline.server.setup;

import io.netty.util.NetUtil;
import io.ridgeline.server.command.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A node and the host that runs it, written as `NAME=HOST[:PORT][/ZONE]`.
///
/// @param address a name or an IP address, without brackets
/// @param basePort the first of its consecutive ports; empty for the default ports
/// @param zone empty without one
record Host(String node, String address, OptionalInt basePort, String zone) {
    private static final Pattern FORM =
            Pattern.compile(
                    "(\\w[\\w.-]{0,62})=(\\[[0-9a-fA-F:.]+]|[A-Za-z0-9](?:[A-Za-z0-9.-]{0,251}[A-Za-z0-9])?)(?::([1-9]\\d{0,4}))?(?:/([\\w.-]{1,63}))?");
    private static final int PORT_MAX = 65_535;

    /// The ports of a node, in their order after a base port.
    enum Port {
        CLIENTS(8080),
        MANAGEMENT(9000),
        TRANSPORT(4001),
        GOSSIP(4002);

        private final int standard;

        Port(int standard) {
            this.standard = standard;
        }
    }

    /// Parses hosts that are separated by commas.
    ///
    /// @throws UsageException if one is not valid, or if two have the same name or share a port
    static List<Host> parseAll(String text) {
        List<Host> hosts = new ArrayList<>();
        for (String part : text.split(",", -1)) {
            Host host = parse(part.strip());
            hosts.forEach(host::requireApartFrom);
            hosts.add(host);
        }
        return hosts;
    }

    private static Host parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new UsageException(
                    "'%s' is not a node; expected NAME=HOST[:PORT][/ZONE], as in n1=db1.example.org"
                            .formatted(text));
        }
        Host host =
                new Host(
                        form.group(1),
                        form.group(2).replaceAll("[\\[\\]]", "").toLowerCase(Locale.ROOT),
                        form.group(3) == null
                                ? OptionalInt.empty()
                                : OptionalInt.of(Integer.parseInt(form.group(3))),
                        form.group(4) == null ? "" : form.group(4));
        if (host.ports().anyMatch(port -> port > PORT_MAX)) {
            throw new UsageException(
                    "'%s': a node needs four ports from this one on, up to %d"
                            .formatted(text, PORT_MAX));
        } else if (host.address.equals("0.0.0.0")
                || host.address.equals("::")
                || (host.isIpv6() && !NetUtil.isValidIpV6Address(host.address))) {
            throw new UsageException(
                    "'%s': expected the address at which others reach the host".formatted(text));
        }
        return host;
    }

    private void requireApartFrom(Host other) {
        // Some file systems would give both the same folder.
        if (node.equalsIgnoreCase(other.node)) {
            throw new UsageException("there is a node " + other.node + " already");
        } else if (address.equals(other.address)
                && ports().anyMatch(port -> other.ports().anyMatch(each -> each == port))) {
            throw new UsageException(
                    "nodes %s and %s would share ports of %s; give each its own four, as in %s=%s:8090"
                            .formatted(other.node, node, address, node, literal()));
        }
    }

    private IntStream ports() {
        return Stream.of(Port.values()).mapToInt(this::port);
    }

    @SuppressWarnings("EnumOrdinal") // the order is documented
    int port(Port port) {
        return basePort.isPresent() ? basePort.getAsInt() + port.ordinal() : port.standard;
    }

    private boolean isIpv6() {
        return address.contains(":");
    }

    private String literal() {
        return isIpv6() ? "[" + address + "]" : address;
    }

    /// {@return where others reach a port, as host:port}
    String endpoint(Port port) {
        return literal() + ":" + port(port);
    }

    /// {@return the address to listen on} All of the host, unless the cluster is only for this
    /// machine.
    String listenAddress() {
        if (address.equals("localhost")) {
            return "127.0.0.1";
        }
        return address.equals("::1")
                        || (NetUtil.isValidIpV4Address(address) && address.startsWith("127."))
                ? address
                : isIpv6() ? "::" : "0.0.0.0";
    }

    /// {@return where the node listens on a port, as host:port}
    String listenEndpoint(Port port) {
        return (isIpv6() ? "[" + listenAddress() + "]" : listenAddress()) + ":" + port(port);
    }

    /// {@return where others reach the transport, as a multiaddr}
    String multiaddr() {
        String protocol = isIpv6() ? "ip6" : NetUtil.isValidIpV4Address(address) ? "ip4" : "dns4";
        return "/%s/%s/tcp/%s".formatted(protocol, address, port(Port.TRANSPORT));
    }

    /// {@return the form that [#parseAll] reads}
    @Override
    public String toString() {
        return node
                + "="
                + literal()
                + (basePort.isPresent() ? ":" + basePort.getAsInt() : "")
                + (zone.isEmpty() ? "" : "/" + zone);
    }
}
