package io.ridgeline.runtime.access;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.runtime.access.Account.Login;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.config.ConfigurationException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Authenticates callers: by the token or the client certificate of an [Account], or by a JSON Web
/// Token. Accounts come from the [UserFile], and from commands. Thread-safe.
public final class AccessControl {
    private static final Logger LOG = Logger.getLogger(AccessControl.class);

    /// The segments of a JSON Web Token are separated by dots; other tokens have none.
    private static final String JWT_SEPARATOR = ".";

    private final @Nullable Path userFile;
    private final @Nullable ProviderKeys keys;
    private final @Nullable JwtVerifier jwt;
    private final SharedKeys sharedKeys;
    private final DeniedCalls denied = new DeniedCalls(System::nanoTime, LOG::warn);
    private final List<String> warnings;
    private final boolean acceptsCertificates;
    private final boolean acceptsDelegation;
    private volatile UserFile file = UserFile.EMPTY;
    private volatile List<String> fileProblems = List.of();
    private Map<String, Optional<Account>> managed = Map.of();
    private volatile UserTable users = new UserTable(Map.of(), Map.of());
    private volatile BooleanSupplier isUpToDate = () -> true;
    private volatile Supplier<Optional<DelegatedLogins>> delegatedLogins = Optional::empty;

    private AccessControl(RidgelineConfig config) {
        RidgelineConfig.Auth auth = config.auth();
        userFile = auth.users().map(Path::of).orElse(null);
        sharedKeys = SharedKeys.of(auth);
        keys =
                auth.jwt()
                        .keys()
                        .map(location -> new ProviderKeys(KeySource.at(location), System::nanoTime))
                        .orElse(null);
        jwt =
                keys == null
                        ? null
                        : new JwtVerifier(
                                auth.jwt(),
                                keys,
                                subject -> users.find(new Login(Account.SUBJECT, subject)));
        warnings = warnings(config, isEnabled());
        acceptsCertificates = config.tls().clientCa().isPresent();
        acceptsDelegation = acceptsCertificates && config.console().enabled();
    }

    /// Creates the access control of a node, and logs its warnings.
    ///
    /// @throws ConfigurationException if the user file is not valid, or if the node would be open
    ///   to everyone, or would take logins in the clear, without being told so
    public static AccessControl of(RidgelineConfig config) {
        AccessControl access = new AccessControl(config);
        if (access.userFile != null) {
            access.setFile(UserFile.read(access.userFile).requireValid());
        }

        access.warnings.forEach(LOG::warn);
        return access;
    }

    private static List<String> warnings(RidgelineConfig config, boolean isEnabled) {
        if (isLoopback(config.host())) {
            return List.of();
        }
        if (isEnabled) {
            if (config.tls().certificate().isEmpty() && !config.tls().mesh()) {
                throw new ConfigurationException(
                        "ridgeline.host",
                        config.host(),
                        "a loopback address, because tokens and events would travel unencrypted;"
                                + " set ridgeline.tls.certificate, or set ridgeline.tls.mesh=true if a"
                                + " service mesh or a proxy encrypts the connections"
                                + " (see docs/operating/tls.md)");
            }
            return List.of();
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

    /// {@return the access of a call by a user}
    CallAccess accessOf(User user, String address) {
        return new CallAccess(user, address, sharedKeys, this::onDenied);
    }

    /// {@return the access of a caller}
    ///
    /// @throws RefusedException if its login is wrong, or cannot be checked at the moment
    public CallAccess logIn(Caller caller) {
        return switch (authenticate(caller.credentials())) {
            case Authentication.Accepted(User user) -> accessOf(user, caller.address());
            case Authentication.Unavailable(String reason) ->
                    throw new RefusedException(AccessRefusals.cannotCheck(reason));
            case Authentication.Denied(String reason) -> {
                Refusal refusal = AccessRefusals.unauthenticated(reason);
                onDenied("address " + caller.address(), refusal.message());
                throw new RefusedException(refusal);
            }
        };
    }

    /// {@return whether users of an identity provider can log in}
    public boolean hasIdentityProvider() {
        return jwt != null;
    }

    /// {@return the valid users in the file, by name}
    public SortedMap<String, Account> fileAccounts() {
        return file.accounts();
    }

    /// {@return why the file with the users, or users in it, cannot be used}
    public List<String> fileProblems() {
        return fileProblems;
    }

    /// {@return why the keys of the identity provider may be out of date}
    public Optional<String> keyProblem() {
        return keys == null ? Optional.empty() : keys.problem();
    }

    /// Sets the users that commands have changed. They override those in the file.
    ///
    /// @param accounts by name; empty for a user that was removed
    public synchronized void setManagedAccounts(Map<String, Optional<Account>> accounts) {
        managed = accounts;
        users = new UserTable(file.accounts(), managed);
    }

    /// {@return the sorted names of the users with a prefix that ends with a `*`}
    public synchronized List<String> starredUsers() {
        Map<String, Account> all = new HashMap<>(file.accounts());
        managed.forEach((name, account) -> all.compute(name, (_, _) -> account.orElse(null)));
        return all.values().stream()
                .map(Account::user)
                .filter(user -> user.streamPrefixes().stream().anyMatch(Prefixes::hasStar))
                .map(User::name)
                .sorted()
                .toList();
    }

    /// Lets logins wait until the node has learned the commands that it has missed.
    public void awaitManagedAccounts(BooleanSupplier hasLearned) {
        isUpToDate = hasLearned;
    }

    /// Finds the user with the given credentials.
    public Authentication authenticate(Credentials credentials) {
        if (!isEnabled()) {
            return new Authentication.Accepted(User.ANYONE);
        }
        String token = credentials.token();
        if ((!token.isEmpty() || credentials.certificate() != null) && !isUpToDate.getAsBoolean()) {
            return new Authentication.Unavailable(
                    "the node is starting, and does not know all users yet");
        }
        if (!token.isEmpty()) {
            Authentication result = authenticate(token);
            return result instanceof Authentication.Accepted(User user)
                            && !credentials.user().isEmpty()
                            && !credentials.user().equals(user.name())
                    ? new Authentication.Denied(
                            "the token belongs to another user than the one that is named")
                    : result;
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
        return users.authenticate(
                Login.withCertificate(certificate), "no user has the certificate " + certificate);
    }

    private Authentication authenticate(String token) {
        if (acceptsDelegation && token.startsWith(DelegatedLogins.PREFIX)) {
            Optional<DelegatedLogins> logins = delegatedLogins.get();
            if (logins.isEmpty()) {
                return new Authentication.Unavailable(
                        "the node is starting, and does not know the members yet");
            }
            return logins.get()
                    .verify(token)
                    .map(this::authenticate)
                    .orElseGet(() ->
                            new Authentication.Denied(
                                    "no known member vouches for this login; check the clocks of the nodes, or use a token"));
        }
        if (jwt != null && token.contains(JWT_SEPARATOR)) {
            return jwt.verify(token);
        }
        return users.authenticate(Login.withToken(token), "no user has this token");
    }

    /// Reads the file with the users. If it cannot be read, they remain as they were. Called by one
    /// thread.
    void refreshUsers() {
        denied.flush();
        try {
            if (userFile != null) {
                setFile(UserFile.read(userFile));
            }
        } catch (ConfigurationException e) {
            report(List.of(e.getMessage() + "; the previous users remain valid"));
        }
    }

    private synchronized void setFile(UserFile next) {
        file = next;
        users = new UserTable(next.accounts(), managed);
        report(next.problems());
    }

    private void report(List<String> problems) {
        problems.stream().filter(each -> !fileProblems.contains(each)).forEach(LOG::error);
        fileProblems = problems;
    }

    /// Loads the keys of the identity provider if that is due. Called often, by a thread that does
    /// nothing else, since it may wait for the provider.
    public void refreshKeys() {
        if (keys != null) {
            keys.refresh();
        }
    }
}
