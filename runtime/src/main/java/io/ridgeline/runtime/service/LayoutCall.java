package io.ridgeline.runtime.service;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.layout.LayoutService;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.node.RunningNode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.storage.StorageException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// A `GetLayout` or `ChangeLayout` call. It waits for other nodes, so it has a thread of its own.
final class LayoutCall {
    private static final Logger LOG = Logger.getLogger(LayoutCall.class);

    private LayoutCall() {}

    static <R> void start(Node node, Function<LayoutService, R> call, StreamObserver<R> observer) {
        RunningNode running = node.running();
        if (running == null || node.isStopping()) {
            observer.onError(
                    (running == null ? Refusal.starting() : Refusal.stopping()).toException());
            return;
        }
        Thread.startVirtualThread(() -> answer(() -> call.apply(running.layouts()), observer));
    }

    private static <R> void answer(Supplier<R> call, StreamObserver<R> observer) {
        try {
            observer.onNext(call.get());
            observer.onCompleted();
        } catch (RefusedException e) {
            observer.onError(e.refusal().toException());
        } catch (StatusRuntimeException e) {
            LOG.debug("the caller has cancelled a call about the layout", e);
        } catch (StorageException e) {
            observer.onError(
                    Refusal.of(
                                    ErrorCode.INDETERMINATE,
                                    "this node cannot read or save the layout (%s): repeat the command"
                                            .formatted(e.getMessage()))
                            .toException());
        } catch (RuntimeException e) {
            LOG.error("internal error in a call about the layout; please report it", e);
            observer.onError(Refusal.of(ErrorCode.INTERNAL, "internal error: " + e).toException());
        }
    }
}
