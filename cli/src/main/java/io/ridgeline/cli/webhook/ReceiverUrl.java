package io.ridgeline.cli.webhook;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// The URL of a receiver. Its login, path and query can be secret, and are never printed.
public final class ReceiverUrl {
    /// Replacing shorter parts, such as the value in `v=1`, would garble an answer.
    private static final int SECRET_CHARS_MIN = 4;

    private static final int HTTP_PORT = 80;
    private static final int HTTPS_PORT = 443;

    private final URI uri;
    private final String target;

    private ReceiverUrl(URI uri) {
        this.uri = uri;
        URI ascii = URI.create(uri.toASCIIString());
        target =
                (ascii.getRawPath().isEmpty() ? "/" : ascii.getRawPath())
                        + (ascii.getRawQuery() == null ? "" : "?" + ascii.getRawQuery());
    }

    /// {@return an absolute URL with the scheme `http` or `https`}
    ///
    /// @throws IllegalArgumentException with a predicate for the URL, which does not quote it
    public static ReceiverUrl parse(String text) {
        if (!text.strip().matches("(?is)https?://.*")) {
            throw new IllegalArgumentException("must begin with https:// or http://");
        }
        URI uri;
        try {
            uri = new URI(text.strip()).parseServerAuthority();
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(
                    "is not valid at character %d: %s; percent-encode spaces and special characters, and use a host name without _"
                            .formatted(e.getIndex() + 1, e.getReason()));
        }
        if (uri.getHost() == null) {
            throw new IllegalArgumentException("has no host");
        } else if (uri.getPort() == 0 || uri.getPort() > 65_535) {
            throw new IllegalArgumentException("needs a port from 1 to 65535");
        } else if (uri.getRawFragment() != null) {
            throw new IllegalArgumentException("has a #, whose rest would not be sent; write %23");
        }
        return new ReceiverUrl(uri);
    }

    boolean isSecure() {
        return uri.getScheme().equalsIgnoreCase("https");
    }

    /// {@return the name or address, without the brackets of IPv6}
    String host() {
        return uri.getHost().replace("[", "").replace("]", "");
    }

    int port() {
        return uri.getPort() < 0 ? defaultPort() : uri.getPort();
    }

    private int defaultPort() {
        return isSecure() ? HTTPS_PORT : HTTP_PORT;
    }

    String hostHeader() {
        return port() == defaultPort() ? uri.getHost() : uri.getHost() + ":" + port();
    }

    /// {@return the path and the query, in ASCII}
    String target() {
        return target;
    }

    /// {@return the credentials for basic authentication, in Base64}
    Optional<String> login() {
        return Optional.ofNullable(uri.getUserInfo())
                .map(user -> user.contains(":") ? user : user + ":")
                .map(user ->
                        Base64.getEncoder().encodeToString(user.getBytes(StandardCharsets.UTF_8)));
    }

    /// {@return a text without the secret parts of this URL} Error pages often quote the request.
    String redact(String text) {
        List<String> parts = new ArrayList<>(List.of(uri.getRawPath(), login().orElse("")));
        parts.addAll(List.of(Objects.toString(uri.getRawUserInfo(), "").split(":", 2)));
        for (String parameter : Objects.toString(uri.getRawQuery(), "").split("&", -1)) {
            parts.add(parameter.substring(parameter.indexOf('=') + 1));
        }
        String rest = text.replaceAll(SigningSecrets.PREFIX + "[A-Za-z0-9+/=]+", "***");
        for (String part :
                parts.stream()
                        .flatMap(
                                raw -> Stream.of(raw, decode(raw), decode(raw.replace("+", "%2B"))))
                        .filter(part -> part.length() >= SECRET_CHARS_MIN)
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .toList()) {
            rest = rest.replace(part, "***");
        }
        return rest;
    }

    private static String decode(String raw) {
        return URLDecoder.decode(raw, StandardCharsets.UTF_8);
    }

    /// {@return the scheme, host and port}
    @Override
    public String toString() {
        return uri.getScheme()
                + "://"
                + uri.getHost()
                + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
    }
}
