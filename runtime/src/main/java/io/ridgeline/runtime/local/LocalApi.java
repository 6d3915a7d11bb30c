package io.ridgeline.runtime.local;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.inprocess.AnonymousInProcessSocketAddress;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.ridgeline.runtime.access.Caller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketAddress;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The node's gRPC API for the commands and groups of other protocols (decision 49). Calls pass the
/// same checks of rights and get the same audit records as those from the network, without a
/// socket. Appends and reads use a `Store` instead. Thread-safe.
///
/// Responses arrive on the threads of the node, so a caller that may block or take long sets an
/// executor.
public final class LocalApi implements AutoCloseable {
    private final Supplier<List<ServerServiceDefinition>> services;
    private final UnaryOperator<InProcessServerBuilder> guards;
    private final Executor platformThreads;

    /// Null until the first call, which spares most starts the classes of the transport.
    private volatile @Nullable Connection connection;

    private record Connection(Server server, ManagedChannel channel) {}

    /// @param guards adds the interceptors of the network server
    /// @param platformThreads runs the calls that virtual threads make, since the node keeps large
    ///   buffers for each thread
    public LocalApi(
            Supplier<List<ServerServiceDefinition>> services,
            UnaryOperator<InProcessServerBuilder> guards,
            Executor platformThreads) {
        this.services = services;
        this.guards = guards;
        this.platformThreads = platformThreads;
    }

    /// {@return a channel whose calls have the rights of a caller} It is cheap, and needs no
    /// closing.
    public Channel channel(Caller caller) {
        Connection open = connection;
        return ClientInterceptors.intercept(
                (open == null ? connect() : open).channel(), CallerHeader.sending(caller));
    }

    private synchronized Connection connect() {
        Connection open = connection;
        if (open == null) {
            // The server would pass the values of the first caller's context on to all calls.
            Context first = Context.ROOT.attach();
            try {
                open = start();
            } finally {
                Context.ROOT.detach(first);
            }
            connection = open;
        }
        return open;
    }

    private Connection start() {
        SocketAddress address = new AnonymousInProcessSocketAddress();
        InProcessServerBuilder server =
                guards.apply(InProcessServerBuilder.forAddress(address))
                        .intercept(CallerHeader.receiving())
                        .intercept(new ResponseCopier())
                        .executor(this::run)
                        .addServices(services.get());
        try {
            return new Connection(
                    server.build().start(),
                    InProcessChannelBuilder.forAddress(address)
                            .directExecutor()
                            .disableRetry()
                            .idleTimeout(30, TimeUnit.DAYS)
                            .build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void run(Runnable task) {
        if (Thread.currentThread().isVirtual()) {
            platformThreads.execute(task);
        } else {
            task.run();
        }
    }

    @Override
    public synchronized void close() {
        Connection open = connection;
        if (open != null) {
            open.server().shutdownNow();
            open.channel().shutdownNow();
        }
    }
}
