package io.ridgeline.runtime.access;

import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The streams that a call may access. [AccessInterceptor] has already checked that the caller has
/// a role for the method.
public final class CallAccess {
    private static final Context.Key<CallAccess> KEY = Context.key("ridgeline-call-access");

    /// Access to all streams.
    public static final CallAccess UNLIMITED =
            new CallAccess(User.ANYONE, "", new SharedKeys(List.of(), false), (_, _) -> {});

    /// The access of the node itself, which also sees its own streams.
    public static final CallAccess NODE =
            new CallAccess(User.NODE, "", new SharedKeys(List.of(), false), (_, _) -> {});

    private final User user;
    private final String address;
    private final SharedKeys sharedKeys;
    private final boolean operatesAllStreams;
    private final boolean seesInternalStreams;
    private final BiConsumer<String, String> onDenied;

    /// @param onDenied receives the caller and the reason if a stream is denied
    CallAccess(
            User user, String address, SharedKeys sharedKeys, BiConsumer<String, String> onDenied) {
        this.sharedKeys = sharedKeys;
        this.operatesAllStreams = !user.isLimited();
        this.address = address;
        this.seesInternalStreams = user.isNode();
        this.user = user;
        this.onDenied = onDenied;
    }

    /// {@return the access of the current call}
    ///
    /// @throws IllegalStateException if the caller was not authenticated
    public static CallAccess current() {
        CallAccess access = KEY.get();
        if (access == null) {
            throw new IllegalStateException("the caller was not authenticated");
        }
        return access;
    }

    /// {@return a context in which [#current] returns this}
    public Context attachedTo(Context context) {
        return context.withValue(KEY, this);
    }

    /// {@return the user}
    public User user() {
        return user;
    }

    /// Checks that a role of the user allows a method.
    ///
    /// @throws RefusedException if not
    public void require(MethodDescriptor<?, ?> method) {
        MethodRights.of(method)
                .ifPresent(needed -> require(needed, String.valueOf(method.getBareMethodName())));
    }

    /// Checks that a role of the user has a permission.
    ///
    /// @param method the name of the method, for the error
    /// @throws RefusedException if not
    public void require(Permission needed, String method) {
        if (!user.has(needed)) {
            String roles =
                    Stream.of(Role.values())
                            .filter(role -> role.has(needed))
                            .map(Role::toString)
                            .collect(Collectors.joining(" or "));
            throw new RefusedException(missingRole(method, roles));
        }
    }

    /// {@return the name of the user; empty without authentication}
    public String userName() {
        return user.equals(User.ANYONE) ? "" : user.name();
    }

    /// {@return the IP address of the client}
    public String address() {
        return address;
    }

    /// {@return whether the call may see an event}
    public boolean canSee(Events event) {
        return (seesInternalStreams || !InternalStreams.contains(event.stream()))
                && user.mayAccess(event.stream());
    }

    /// {@return whether the call may see a stream}
    public boolean canSee(String stream) {
        return user.mayAccess(stream);
    }

    /// {@return the prefixes of the streams that the call may see; empty if it may see all}
    public List<String> streamPrefixes() {
        return user.streamPrefixes();
    }

    /// Checks that the call may access a stream.
    ///
    /// @throws RefusedException if it may not
    public void requireStream(String stream) {
        if (!user.mayAccess(stream)) {
            throw new RefusedException(refuse(stream));
        }
    }

    /// Checks that the call may access all streams.
    ///
    /// @param view the name under which it asks for events of any stream, for the error
    /// @throws RefusedException if it may not
    public void requireAllStreamsFor(String view) {
        if (!user.streamPrefixes().isEmpty()) {
            throw new RefusedException(refuse(view));
        }
    }

    /// {@return the error for a consumer group that selects streams beyond those of the user}
    public Refusal refuseGroup(String group) {
        return deny("may not use group "
                        + group
                        + ", which selects streams outside the user's prefixes")
                .with("group", group);
    }

    /// {@return the error for a consumer group of another user}
    public Refusal refuseGroupOf(String owner, String group) {
        return deny("may not do this with group %1$s, which belongs to user %2$s; use a group of your own, or have its owner run 'ridgeline group grant %1$s %3$s'"
                        .formatted(group, owner, user.name()))
                .with("group", group)
                .with("owner", owner);
    }

    /// {@return whether the user may read the events of a stream}
    public boolean mayRead(String stream) {
        return user.has(Permission.READ) && user.mayAccess(stream);
    }

    /// Checks that the user has any role.
    ///
    /// @param method the name of the method, for the error
    /// @throws RefusedException if not
    public void requireAnyRole(String method) {
        if (!user.has(Permission.ERASE)) {
            requireReaderOrOperator(method);
        }
    }

    /// Checks that the user may read or operate.
    ///
    /// @param method the name of the method, for the error
    /// @throws RefusedException if not
    public void requireReaderOrOperator(String method) {
        if (!user.has(Permission.READ) && !user.has(Permission.OPERATE)) {
            throw new RefusedException(missingRole(method, Role.READER + " or " + Role.OPERATOR));
        }
    }

    /// {@return whether the operations of an operator may affect and reveal any stream}
    public boolean operatesAllStreams() {
        return operatesAllStreams;
    }

    /// Checks that the operations of an operator may affect and reveal any stream.
    ///
    /// @param operation for the error, such as `change schemas`
    /// @throws RefusedException if not
    public void requireOperatorOfAllStreams(String operation) {
        if (!operatesAllStreams) {
            throw new RefusedException(
                    deny("is limited to some streams, and may not " + operation));
        }
    }

    /// Checks that an operator may also read all streams.
    ///
    /// @param method the name of the method, for the error
    /// @throws RefusedException if not
    public void requireAllEvents(String method) {
        requireAllStreams(Permission.READ, method);
    }

    /// Checks that an operator may also write to all streams.
    ///
    /// @param method the name of the method, for the error
    /// @throws RefusedException if not
    public void requireAllWrites(String method) {
        requireAllStreams(Permission.WRITE, method);
    }

    private void requireAllStreams(Permission permission, String method) {
        if (!user.has(permission) || !user.streamPrefixes().isEmpty()) {
            throw new RefusedException(missingRole(method, Role.ADMIN.toString()));
        }
    }

    /// Checks the streams that a transaction writes to, and those of its conditions, whose results
    /// reveal their versions. A query reveals events of any stream, so it needs access to the
    /// partition key.
    ///
    /// @return the refusal; null if the transaction is allowed
    public @Nullable Refusal check(Transaction transaction, List<AppendCondition> conditions) {
        boolean isTrim = transaction.isTrim();
        if (isTrim && !user.has(Permission.TRIM)) {
            return refuseTrim();
        }
        if (user.streamPrefixes().isEmpty()) {
            return null;
        }
        for (StreamKey stream :
                isTrim ? List.of(Trim.of(transaction).stream()) : transaction.streams()) {
            if (!user.mayAccess(stream.stream())) {
                return refuse(TimerStreams.subjectOf(stream.stream()));
            }
        }
        for (AppendCondition condition : conditions) {
            String stream =
                    switch (condition) {
                        case StreamCondition each -> each.stream().stream();
                        case QueryCondition _ -> transaction.partitionKey();
                    };
            if (!user.mayAccess(stream)) {
                return refuse(stream);
            }
        }
        return checkKey(transaction);
    }

    /// All streams under a partition key share their event ids, and the query conditions of others
    /// see their tags.
    private @Nullable Refusal checkKey(Transaction transaction) {
        String key = transaction.partitionKey();
        if (user.mayAccess(key) || user.hasStreamsBelow(key) || sharedKeys.contains(key)) {
            return null;
        } else if (sharedKeys.guardsAllWrites()) {
            return refuseKey("write", key);
        } else if (transaction.isTrim()) {
            return null;
        }
        Events events = transaction.events();
        while (events.next()) {
            if (events.tagCount() > 0 && !TimerStreams.writersTags(events).isEmpty()) {
                return refuseKey("append events with tags", key);
            }
        }
        return null;
    }

    /// {@return whether the user may trim streams}
    public boolean mayTrim() {
        return user.has(Permission.TRIM);
    }

    /// Checks that the user may trim streams.
    ///
    /// @throws RefusedException if not
    public void requireTrimmer() {
        if (!user.has(Permission.TRIM)) {
            throw new RefusedException(refuseTrim());
        }
    }

    /// Checks that an eraser is not limited to some streams.
    ///
    /// @throws RefusedException if it is
    public void requireEraserOfAllStreams() {
        if (user.isLimited()) {
            throw new RefusedException(
                    deny("is limited to some streams, and may erase only by stream"));
        }
    }

    /// Checks that the user may see the receipts of erasures.
    ///
    /// @throws RefusedException if not
    public void requireEraserOrOperator() {
        if (!user.has(Permission.ERASE) && !user.has(Permission.OPERATE)) {
            throw new RefusedException(
                    missingRole("GetErasureReceipt", Role.ERASER + " or " + Role.OPERATOR));
        }
    }

    private Refusal refuseTrim() {
        return missingRole("Append with a trim", Role.TRIMMER + " or " + Role.ADMIN);
    }

    private Refusal refuse(String stream) {
        return deny("may not access stream %s; the user's rights are limited to other prefixes"
                        .formatted(stream))
                .with("stream", stream);
    }

    /// @param action such as `append events with tags`
    private Refusal refuseKey(String action, String key) {
        return deny("may not %s under the partition key %s, which is outside its prefixes; to allow it, add the key or a prefix to ridgeline.auth.shared-keys"
                        .formatted(action, key))
                .with("partition_key", key);
    }

    /// @param roles the roles that allow the call
    private Refusal missingRole(String method, String roles) {
        return deny("may not call " + method + "; this needs the role " + roles)
                .with("roles", roles);
    }

    /// Reports a denied call, and returns its error.
    private Refusal deny(String problem) {
        String caller = "user " + user.name();
        String message = caller + " " + problem;
        onDenied.accept(caller, message);
        return Refusal.of(ErrorCode.PERMISSION_DENIED, message).with("user", user.name());
    }
}
