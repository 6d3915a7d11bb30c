package io.ridgeline.runtime.access;

import io.netty.util.NetUtil;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.HostAndPort;
import java.util.List;
import java.util.function.Supplier;

/// Recognises the requests that pages of other sites make to the management port.
public final class RequestOrigin {
    private RequestOrigin() {}

    /// {@return whether a request comes from a page of this port, or from no browser}
    public static boolean isSameOrigin(HttpServerRequest request) {
        // Browsers send this header only to secure addresses. It survives a proxy that changes the
        // host.
        String site = request.getHeader("Sec-Fetch-Site");
        if (site != null) {
            return site.equals("same-origin");
        }
        String origin = request.getHeader(HttpHeaders.ORIGIN);
        if (origin == null) {
            // A browser sends it with every write, and with every read whose response a page of
            // another origin could see.
            return true;
        }
        HostAndPort own = request.authority();
        return own != null
                && origin.equalsIgnoreCase(
                        request.scheme()
                                + "://"
                                + own.host()
                                + (own.port() > 0 ? ":" + own.port() : ""));
    }

    /// {@return the host that a request names, for errors} The parser admits only harmless
    /// characters.
    public static String hostOf(HttpServerRequest request) {
        HostAndPort authority = request.authority();
        return authority == null ? "" : authority.host();
    }

    /// {@return whether a request names a host that cannot be the result of DNS rebinding}
    ///
    /// @param hosts the configured names
    /// @param advertisedAddress returns the address of the node for clients, as host:port
    public static boolean hasOwnHost(
            HttpServerRequest request, List<String> hosts, Supplier<String> advertisedAddress) {
        HostAndPort authority = request.authority();
        if (authority == null) {
            return false;
        }
        String host = authority.host();
        return host.equalsIgnoreCase("localhost")
                || NetUtil.isValidIpV4Address(host)
                || NetUtil.isValidIpV6Address(host)
                || hosts.stream().anyMatch(host::equalsIgnoreCase)
                || advertisedAddress.get().replaceFirst(":[0-9]+$", "").equalsIgnoreCase(host);
    }
}
