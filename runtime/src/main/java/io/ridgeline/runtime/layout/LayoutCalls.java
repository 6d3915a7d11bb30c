package io.ridgeline.runtime.layout;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.ChangeLayoutResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Layout;
import io.ridgeline.runtime.access.UnaryMethod;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The calls of operators about the layout. Thread-safe; no method blocks.
public final class LayoutCalls {
    private final NodeContext context;
    private final BlockingCalls queries;
    private final BlockingCalls changes = new BlockingCalls("changes of the layout", 16);
    private volatile @Nullable LayoutService layouts;

    /// Refuses all calls until the start.
    public LayoutCalls(NodeContext context, BlockingCalls queries) {
        this.context = context;
        this.queries = queries;
    }

    /// Starts a service, and passes calls to it from now on.
    public void start(LayoutService service) {
        service.start();
        layouts = service;
    }

    /// {@return the methods of the service `Admin` that these calls answer}
    public List<UnaryMethod<?, ?>> methods(AuditLog audit) {
        return List.of(
                new UnaryMethod<>(AdminGrpc.getGetLayoutMethod(), (_, _) -> describe()),
                new UnaryMethod<>(
                        AdminGrpc.getChangeLayoutMethod(),
                        audit.audited((request, _) -> change(request))));
    }

    /// {@return the layout and its progress}
    public CompletableFuture<Layout> describe() {
        return queries.run(() -> call(LayoutService::describe));
    }

    /// {@return the effect of a change, once it is confirmed}
    public CompletableFuture<ChangeLayoutResponse> change(ChangeLayoutRequest request) {
        return changes.run(() -> call(service -> service.change(request)));
    }

    private <R> R call(Function<LayoutService, R> call) {
        context.requireNotStopping();
        LayoutService started = Require.started(layouts);
        try {
            return call.apply(started);
        } catch (StorageException e) {
            throw RefusedException.of(
                    ErrorCode.INDETERMINATE,
                    "this node cannot read or save the layout (%s): repeat the command"
                            .formatted(e.getMessage()));
        }
    }
}
