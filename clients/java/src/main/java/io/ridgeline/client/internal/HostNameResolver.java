package io.ridgeline.client.internal;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Status;
import io.grpc.StatusOr;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Resolves host names with an underscore, which Docker Compose gives to containers. The resolver
/// of gRPC refuses them, because [URI] does.
final class HostNameResolver extends NameResolver {
    private static final String SCHEME = "ridgeline-host";

    private static final Provider PROVIDER = new Provider();

    private final String address;
    private final Args arguments;
    private @Nullable Listener2 listener;

    private HostNameResolver(String address, Args arguments) {
        this.address = address;
        this.arguments = arguments;
    }

    /// {@return the gRPC target for `HOST:PORT`}
    static String target(String address) {
        // A static initialiser might run while a native image is built. Repeats do no harm.
        NameResolverRegistry.getDefaultRegistry().register(PROVIDER);
        return SCHEME + ":///" + address;
    }

    @Override
    public String getServiceAuthority() {
        return address;
    }

    @Override
    public void start(Listener2 results) {
        listener = results;
        refresh();
    }

    @Override
    public void refresh() {
        Listener2 results = Objects.requireNonNull(listener);
        Objects.requireNonNull(arguments.getOffloadExecutor())
                .execute(() -> {
                    ResolutionResult result =
                            ResolutionResult.newBuilder().setAddressesOrError(resolve()).build();
                    arguments.getSynchronizationContext().execute(() -> results.onResult2(result));
                });
    }

    private StatusOr<List<EquivalentAddressGroup>> resolve() {
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address.substring(colon + 1));
        try {
            return StatusOr.fromValue(
                    Stream.of(InetAddress.getAllByName(address.substring(0, colon)))
                            .map(each ->
                                    new EquivalentAddressGroup(new InetSocketAddress(each, port)))
                            .toList());
        } catch (UnknownHostException e) {
            return StatusOr.fromStatus(
                    Status.UNAVAILABLE.withDescription("unknown host").withCause(e));
        }
    }

    @Override
    public void shutdown() {}

    private static final class Provider extends NameResolverProvider {
        @Override
        public @Nullable NameResolver newNameResolver(URI target, Args arguments) {
            return SCHEME.equals(target.getScheme())
                    ? new HostNameResolver(target.getPath().substring(1), arguments)
                    : null;
        }

        @Override
        public String getDefaultScheme() {
            return SCHEME;
        }

        @Override
        protected boolean isAvailable() {
            return true;
        }

        /// The lowest, so that the other channels of the application keep their default.
        @Override
        protected int priority() {
            return 0;
        }
    }
}
