package io.ridgeline.runtime.access;

import io.ridgeline.runtime.refusal.Refusal;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jboss.logging.Logger;

/// The calls that can last for a long time. They end when their token has expired, or the rights of
/// their user have changed. Thread-safe.
public final class OpenCalls {
    private static final Logger LOG = Logger.getLogger(AccessInterceptor.class);

    private final AccessControl access;
    private final Set<OpenCall> calls = ConcurrentHashMap.newKeySet();

    /// @param access knows the users
    public OpenCalls(AccessControl access) {
        this.access = access;
    }

    /// Watches the login of a call, until the result is closed.
    ///
    /// @param revoke ends the call with a reason
    /// @param reset breaks it off, if its client does not even read the reason
    public OpenCall add(
            Credentials credentials, User user, Consumer<Refusal> revoke, Runnable reset) {
        OpenCall call = new OpenCall(credentials, user, revoke, reset);
        calls.add(call);
        return call;
    }

    /// Reads changed users, and ends the calls of those that have lost their rights. Called every
    /// few seconds by one thread; may block.
    public void refresh() {
        access.refreshUsers();
        Map<String, String> changes = new TreeMap<>();
        for (OpenCall call : calls) {
            if (call.isRevoked) {
                call.reset.run();
            } else {
                call.revokeIfChanged().ifPresent(change -> changes.put(call.user.name(), change));
            }
        }
        changes.forEach(
                (user, change) -> LOG.infof("ended the open calls of user %s: %s", user, change));
    }

    /// A call whose login is watched.
    public final class OpenCall {
        private final Credentials credentials;
        private final User user;
        private final Consumer<Refusal> revoke;
        private final Runnable reset;
        private volatile boolean isRevoked;

        private OpenCall(
                Credentials credentials, User user, Consumer<Refusal> revoke, Runnable reset) {
            this.credentials = credentials;
            this.user = user;
            this.revoke = revoke;
            this.reset = reset;
        }

        /// Notes that the call has ended.
        public void close() {
            calls.remove(this);
        }

        /// {@return why the call was ended; empty if its login is as it was}
        Optional<String> revokeIfChanged() {
            String change =
                    switch (access.authenticate(credentials)) {
                        case Authentication.Accepted(User now) ->
                                now.equals(user)
                                        ? null
                                        : "the rights of user " + user.name() + " have changed";
                        case Authentication.Denied(String reason) -> reason;
                        case Authentication.Unavailable(String reason) -> reason;
                    };
            if (change != null) {
                isRevoked = true;
                revoke.accept(AccessRefusals.loginEnded(change));
            }
            return Optional.ofNullable(change);
        }
    }
}
