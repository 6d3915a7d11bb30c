package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.FailureException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/// The base class of the exceptions for failed calls. The subclass says what to do, and [#outcome]
/// says whether a write may have taken effect. The client has already retried where this is safe.
///
/// | subclass | what to do |
/// | --- | --- |
/// | [VersionConflictException], [QueryConflictException] | read again, and decide again |
/// | [EventIdConflictException] | correct how you create the event ids |
/// | [InvalidRequestException], [NotFoundException] | correct the request |
/// | [AccessDeniedException] | check the token, or ask the operator for the right |
/// | [RefusedException] | nothing happened: try again later, if the [code][#code] allows it |
/// | [IndeterminateException] | repeat with the same event ids |
/// | [ServerFaultException] | tell the operator |
///
/// Trying again does not help with every [RefusedException]. Some codes, such as
/// [ErrorCode#STREAM_DELETED], [ErrorCode#WRONG_CLUSTER] and [ErrorCode#UPGRADE_REQUIRED], need
/// another remedy.
///
/// This type may grow in later releases. Catch this class after its subclasses, and give a `switch`
/// over it a `default` branch that decides by [#outcome].
public abstract sealed class RidgelineException extends RuntimeException
        permits VersionConflictException,
                QueryConflictException,
                EventIdConflictException,
                InvalidRequestException,
                NotFoundException,
                AccessDeniedException,
                RefusedException,
                IndeterminateException,
                ServerFaultException {
    /// The failure of a wait that was interrupted.
    static final Failure INTERRUPTED =
            Failure.of(ErrorCode.CANCELLED, Outcome.NOTHING_HAPPENED, "interrupted while waiting");

    /// The same for a command, which may take effect all the same.
    static final Failure COMMAND_INTERRUPTED =
            Failure.of(ErrorCode.CANCELLED, Outcome.UNKNOWN, INTERRUPTED.message());

    private final Failure failure;

    RidgelineException(Failure failure) {
        super(failure.message());
        this.failure = failure;
    }

    /// {@return the exception for a failure}
    static RidgelineException of(Failure failure) {
        return switch (failure.code()) {
            case VERSION_CONFLICT -> new VersionConflictException(failure);
            case QUERY_CONFLICT -> new QueryConflictException(failure);
            case CONDITION_TOO_WIDE, POSITION_INVALID, SCHEMA_MISMATCH, SCHEMA_INCOMPATIBLE ->
                    failure.outcome() == Outcome.UNKNOWN
                            ? new IndeterminateException(failure)
                            : new InvalidRequestException(failure);
            case EVENT_ID_CONFLICT -> new EventIdConflictException(failure);
            case INVALID_REQUEST, TOO_LARGE, HISTORY_MISMATCH ->
                    new InvalidRequestException(failure);
            case NOT_FOUND -> new NotFoundException(failure);
            case DAMAGED, INTERNAL, UNRECOGNIZED -> new ServerFaultException(failure);
            case UNAUTHENTICATED, PERMISSION_DENIED ->
                    failure.outcome() == Outcome.UNKNOWN
                            ? new IndeterminateException(failure)
                            : new AccessDeniedException(failure);
            case TIMEOUT,
                    INDETERMINATE,
                    NOT_COORDINATOR,
                    NOT_REPLICA,
                    QUORUM_UNAVAILABLE,
                    OVERLOADED,
                    STORAGE_FULL,
                    NOT_READY,
                    CIRCUIT_OPEN,
                    WRONG_CLUSTER,
                    UNKNOWN_METHOD,
                    COMMAND_REFUSED,
                    WOULD_LOSE_REDUNDANCY,
                    UPGRADE_REQUIRED,
                    LOCKED,
                    ASSIGNMENT_LOST,
                    GROUP_BLOCKED,
                    STREAM_DELETED,
                    UNAVAILABLE,
                    CANCELLED ->
                    failure.outcome() == Outcome.UNKNOWN
                            ? new IndeterminateException(failure)
                            : new RefusedException(failure);
        };
    }

    /// {@return the exception for an answer that breaks the protocol}
    static RidgelineException malformed(Exception cause, Outcome outcome) {
        return of(
                Failure.of(
                        ErrorCode.UNRECOGNIZED,
                        outcome,
                        "the server's answer is malformed: " + cause.getMessage()));
    }

    /// {@return a new exception for the reason why a future failed}
    static RidgelineException translate(Throwable failed) {
        Throwable cause =
                failed instanceof CompletionException || failed instanceof ExecutionException
                        ? failed.getCause()
                        : failed;
        if (cause instanceof RidgelineException known) {
            return of(known.failure());
        } else if (cause instanceof FailureException known) {
            return of(known.failure());
        }
        throw new IllegalStateException(cause);
    }

    /// Waits for a result. If it failed, throws a new exception, which shows the caller's stack.
    ///
    /// @param interrupted the failure if the thread is interrupted
    static <T> T await(CompletableFuture<T> result, Failure interrupted) {
        try {
            return result.get();
        } catch (ExecutionException e) {
            throw translate(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw of(interrupted);
        }
    }

    /// Waits for a call that has no effect if the wait is interrupted.
    static <T> T await(CompletableFuture<T> result) {
        return await(result, INTERRUPTED);
    }

    Failure failure() {
        return failure;
    }

    /// {@return a human-readable description of the failure}
    @Override
    public final String getMessage() {
        return failure.message();
    }

    /// {@return the error code, which names the reason for the failure}
    public final ErrorCode code() {
        return failure.code();
    }

    /// {@return whether a write may have taken effect}
    public final Outcome outcome() {
        return failure.outcome();
    }

    /// {@return machine-readable details of the failure, under the names that the gRPC API
    /// documents}
    public final Map<String, String> details() {
        return failure.details();
    }
}
