package io.ridgeline.runtime.call;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/// Ends calls whose answer caused an internal error.
public final class CallFailure {
    private static final Logger LOG = Logger.getLogger(CallFailure.class);

    private CallFailure() {}

    /// Closes a call with `INTERNAL`, so that its client does not wait for the answer. Throws
    /// nothing, because the calling thread may be that of a shard.
    public static void end(ServerCall<?, ?> call, RuntimeException cause) {
        if (call.isCancelled()) {
            LOG.debug("a client cancelled its call while the answer was written", cause);
            return;
        }
        if (isFromStoppedServer(cause)) {
            LOG.debug("the server stopped while a call was answered", cause);
            return;
        }
        LOG.error("internal error while answering a call", cause);
        try {
            call.close(Status.INTERNAL.withDescription("internal error: " + cause), new Metadata());
        } catch (IllegalStateException e) {
            LOG.debug("the call was closed already", e);
        }
    }

    /// {@return whether a failure only shows that the server has stopped} An event loop can still
    /// deliver a message then. Vert.x has emptied its list of contexts, so its executor throws when
    /// the call is used. That executor cannot be replaced.
    public static boolean isFromStoppedServer(Throwable failure) {
        Throwable cause = failure.getCause();
        if (cause != null) {
            return isFromStoppedServer(cause);
        }
        return failure instanceof IndexOutOfBoundsException
                && Stream.of(failure.getStackTrace())
                        .map(StackTraceElement::getClassName)
                        .filter(name -> !name.startsWith("java.") && !name.startsWith("jdk."))
                        .limit(1)
                        .anyMatch(name -> name.startsWith("io.vertx.grpc.VertxServer"));
    }

    /// Ends a call if a step on another thread fails.
    public static void endOnFailure(ServerCall<?, ?> call, CompletableFuture<?> step) {
        CompletableFuture<?> _ =
                step.whenComplete((_, failure) -> {
                    if (failure != null) {
                        end(
                                call,
                                new IllegalStateException(
                                        "a step of the call has failed", failure));
                    }
                });
    }
}
