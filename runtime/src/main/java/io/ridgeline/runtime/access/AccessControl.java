package io.ridgeline.runtime.access;

import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.spi.config.ConfigurationException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Authenticates callers: by a token or a client certificate from the [UserFile], or by a JSON Web
/// Token. Thread-safe.
public final class AccessControl {
    private static final Logger LOG = Logger.getLogger(AccessControl.class);
    private static final long KEYS_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);

    /// The segments of a JSON Web Token are separated by dots; other tokens have none.
    private static final String JWT_SEPARATOR = ".";

    private final @Nullable Path userFile;
    private final @Nullable JwtVerifier jwt;
    private final DeniedCalls denied = new DeniedCalls(System::nanoTime, LOG::warn);
    private final List<String> warnings;
    private final boolean acceptsCertificates;
    private final boolean acceptsDelegation;
    private volatile @Nullable UserFile users;
    private volatile Supplier<Optional<DelegatedLogins>> delegatedLogins = Optional::empty;

    // Used by the thread that refreshes.

    private String lastProblems = "";
    private long keysDueNanos = System.nanoTime();

    private AccessControl(RidgelineConfig config) {
        userFile = config.auth().users().map(Path::of).orElse(null);
        jwt =
                config.auth()
                        .jwt()
                        .keys()
                        .map(keys -> new JwtVerifier(config.auth().jwt(), keys))
                        .orElse(null);
        warnings = warnings(config, isEnabled());
        acceptsCertificates = config.tls().clientCa().isPresent();
        acceptsDelegation = acceptsCertificates && config.console().enabled();
    }

    /// Creates the access control of a node, and logs its warnings.
    ///
    /// @throws ConfigurationException if the user file is not valid, or if the node would be open
    ///   to everyone without being told so
    public static AccessControl of(RidgelineConfig config) {
        AccessControl access = new AccessControl(config);
        access.readUsers();
        access.report(access.refreshKeys());
        access.warnings.forEach(LOG::warn);
        return access;
    }

    private static List<String> warnings(RidgelineConfig config, boolean isEnabled) {
        if (isLoopback(config.host())) {
            return List.of();
        }
        if (isEnabled) {
            return config.tls().certificate().isPresent()
                    ? List.of()
                    : List.of(
                            "tokens and events are sent unencrypted; set ridgeline.tls.certificate,"
                                    + " unless something else encrypts the connections");
        }
        if (!config.insecure()) {
            throw new ConfigurationException(
                    "ridgeline.host",
                    config.host(),
                    "a loopback address, because everyone who can reach the node could read and"
                            + " write all events; enable authentication with ridgeline.auth.users"
                            + " (create users with: ridgeline user add), or set"
                            + " ridgeline.insecure=true");
        }
        return List.of(
                "this node is insecure: everyone who can reach it can read and write all events"
                        + " (ridgeline.insecure=true)");
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException e) {
            throw new ConfigurationException(
                    "ridgeline.host", host, "an address of this machine", e);
        }
    }

    /// {@return whether callers must log in}
    public boolean isEnabled() {
        return userFile != null || jwt != null;
    }

    /// {@return what an operator should know about the security of this node; usually nothing}
    public List<String> warnings() {
        return warnings;
    }

    /// {@return the number of calls that were denied so far}
    public long deniedCalls() {
        return denied.count();
    }

    /// Counts and logs a call that was denied.
    ///
    /// @param caller its address or user
    /// @param reason what was denied and why; without secrets
    public void onDenied(String caller, String reason) {
        denied.add(caller, reason);
    }

    /// Sets the verifier of logins that members vouch for.
    ///
    /// @param source returns none while the node starts
    public void setDelegatedLogins(Supplier<Optional<DelegatedLogins>> source) {
        delegatedLogins = source;
    }

    /// Finds the user with the given credentials.
    public Authentication authenticate(Credentials credentials) {
        if (!isEnabled()) {
            return new Authentication.Accepted(User.ANYONE);
        }
        String token = credentials.token();
        if (!token.isEmpty()) {
            return authenticate(token);
        }
        X500Principal certificate = credentials.certificate();
        // Without ridgeline.tls.client-ca, the management port would trust the authorities of the
        // JVM.
        if (certificate == null || !acceptsCertificates) {
            return new Authentication.Denied(
                    "the call has no token; send one in the header \"authorization: Bearer TOKEN\""
                            + " (command line: RIDGELINE_TOKEN)");
        }
        return authenticate(certificate);
    }

    private Authentication authenticate(X500Principal certificate) {
        UserFile known = users;
        User user = known == null ? null : known.withCertificate(certificate);
        return user == null
                ? new Authentication.Denied("no user has the certificate " + certificate)
                : new Authentication.Accepted(user);
    }

    private Authentication authenticate(String token) {
        if (acceptsDelegation && token.startsWith(DelegatedLogins.PREFIX)) {
            return delegatedLogins
                    .get()
                    .flatMap(logins -> logins.verify(token))
                    .map(this::authenticate)
                    .orElseGet(() ->
                            new Authentication.Denied(
                                    "no known member vouches for this login; check the clocks of the nodes, or use a token"));
        }
        if (jwt != null && token.contains(JWT_SEPARATOR)) {
            return jwt.verify(token);
        }
        UserFile known = users;
        User user = known == null ? null : known.withToken(token);
        return user == null
                ? new Authentication.Denied("no user has this token")
                : new Authentication.Accepted(user);
    }

    /// Reads the users and, from time to time, the keys of the identity provider. What cannot be
    /// read remains as it was. Called by one thread.
    void refresh() {
        denied.flush();
        report(refreshUsers() + refreshKeys());
    }

    private void report(String problems) {
        if (!problems.isEmpty() && !problems.equals(lastProblems)) {
            LOG.error(problems);
        }
        lastProblems = problems;
    }

    private void readUsers() {
        if (userFile != null) {
            users = UserFile.read(userFile);
        }
    }

    /// {@return the problem; empty without one}
    private String refreshUsers() {
        try {
            readUsers();
            return "";
        } catch (ConfigurationException e) {
            return "the previous users remain valid: " + e.getMessage() + ". ";
        }
    }

    /// {@return the problem; empty without one}
    private String refreshKeys() {
        if (jwt == null || System.nanoTime() - keysDueNanos < 0) {
            return "";
        }
        try {
            jwt.loadKeys();
            keysDueNanos = System.nanoTime() + KEYS_INTERVAL_NANOS;
            return "";
        } catch (IOException | RuntimeException e) {
            return "cannot load the keys for JSON Web Tokens (ridgeline.auth.jwt.keys): " + e;
        }
    }
}
