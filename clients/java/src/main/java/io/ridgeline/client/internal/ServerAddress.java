package io.ridgeline.client.internal;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Checks addresses: `HOST:PORT`, or `[IPv6]:PORT`.
public final class ServerAddress {
    private static final int PORT_MAX = 65_535;

    private static final Pattern PLAIN_NAME = Pattern.compile("[\\w.-]+:[0-9]+");

    private ServerAddress() {}

    public static String check(String address) {
        int colon = address.lastIndexOf(':');
        String host = colon < 0 ? "" : address.substring(0, colon);
        boolean bare = host.indexOf(':') >= 0 && !(host.startsWith("[") && host.endsWith("]"));
        if (host.isEmpty() || bare || !isPort(address.substring(colon + 1))) {
            throw refused(address, null);
        }
        target(address);
        return address;
    }

    /// {@return the gRPC target for an address}
    ///
    /// @throws IllegalArgumentException if the address is invalid
    public static String target(String address) {
        if (address.contains("_") && PLAIN_NAME.matcher(address).matches()) {
            return HostNameResolver.target(address);
        }
        try {
            // Parses the address as gRPC does when it resolves it.
            new URI("//" + address).parseServerAuthority();
            // Escapes what a URI must not have in its path, such as the brackets of IPv6.
            return new URI("dns", "", "/" + address, null).toString();
        } catch (URISyntaxException e) {
            throw refused(address, e);
        }
    }

    private static IllegalArgumentException refused(
            String address, @Nullable URISyntaxException cause) {
        return new IllegalArgumentException(
                "not a server (HOST:PORT, or [IPv6]:PORT): '" + address + "'", cause);
    }

    private static boolean isPort(String text) {
        try {
            int port = Integer.parseInt(text);
            return port > 0 && port <= PORT_MAX;
        } catch (NumberFormatException e) {
            return false;
        }
    }
}
