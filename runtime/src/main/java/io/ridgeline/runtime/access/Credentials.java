package io.ridgeline.runtime.access;

import java.nio.charset.StandardCharsets;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.util.Base64;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// The credentials of a caller.
///
/// @param token the token; empty without one
/// @param certificate the subject of its verified certificate; null without one
/// @param user the user that the token must belong to; empty for any
public record Credentials(String token, @Nullable X500Principal certificate, String user) {
    private static final String BEARER = "Bearer ";
    private static final String BASIC = "Basic ";

    /// Creates credentials that name no user.
    public Credentials(String token, @Nullable X500Principal certificate) {
        this(token, certificate, "");
    }

    /// {@return the credentials of a gRPC call} It may also send a user name and a token as basic
    /// authentication. The HTTP port does not accept that, because browsers would add it to the
    /// requests of other sites.
    static Credentials ofGrpc(@Nullable String authorization, @Nullable SSLSession session) {
        Credentials bearer = of(authorization, session);
        if (authorization == null
                || !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return bearer;
        }
        String login;
        try {
            login =
                    new String(
                            Base64.getDecoder()
                                    .decode(authorization.substring(BASIC.length()).strip()),
                            StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return bearer;
        }
        // The names of an identity provider may contain colons, which tokens of users do not.
        int colon = login.lastIndexOf(':');
        return colon < 0
                ? bearer
                : new Credentials(
                        login.substring(colon + 1), bearer.certificate, login.substring(0, colon));
    }

    /// {@return the credentials of a call}
    ///
    /// @param authorization the value of the header `authorization`; null without one
    /// @param session the TLS session; null if the connection is not encrypted
    public static Credentials of(@Nullable String authorization, @Nullable SSLSession session) {
        String token =
                authorization != null
                                && authorization.regionMatches(true, 0, BEARER, 0, BEARER.length())
                        ? authorization.substring(BEARER.length()).strip()
                        : "";
        return new Credentials(token, session == null ? null : subject(session));
    }

    private static @Nullable X500Principal subject(SSLSession session) {
        try {
            Certificate[] chain = session.getPeerCertificates();
            return chain.length > 0 && chain[0] instanceof X509Certificate certificate
                    ? certificate.getSubjectX500Principal()
                    : null;
        } catch (SSLPeerUnverifiedException _) {
            // The client has no certificate.
            return null;
        }
    }

    /// {@return a description without the token}
    @Override
    public String toString() {
        return (token.isEmpty() ? "no token" : "a token")
                + (certificate == null ? "" : " and the certificate " + certificate);
    }
}
