package io.ridgeline.client.internal;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.ridgeline.client.ErrorCode;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/// The cluster of a client: that of the first server that answers. Since a tunnel or a reused port
/// can lead an address to another cluster, each later call names the cluster, and an answer from
/// another one counts as a refusal.
public final class ClusterIdentity {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("ridgeline-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

    /// A call keeps the reference with which it began, so its answer cannot undo [#forget].
    private volatile AtomicReference<@Nullable UUID> current = new AtomicReference<>();

    /// {@return the id of the cluster; null before the first answer}
    public @Nullable UUID id() {
        return current.get();
    }

    /// Accepts the cluster of the next server that answers.
    public void forget() {
        current = new AtomicReference<>();
    }

    /// {@return an interceptor that names the cluster in all calls, and checks it in all answers}
    ///
    /// @param onWrongCluster called when a server belongs to another cluster
    public ClientInterceptor interceptor(Runnable onWrongCluster) {
        return new ClientInterceptor() {
            @Override
            public <Q, R> ClientCall<Q, R> interceptCall(
                    MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
                AtomicReference<@Nullable UUID> id = current;
                return new NamedCall<>(
                        next.newCall(method, options),
                        id,
                        () -> {
                            if (id.equals(current)) {
                                onWrongCluster.run();
                            }
                        });
            }
        };
    }

    private static boolean isOurs(AtomicReference<@Nullable UUID> id, String found) {
        UUID there;
        try {
            there = UUID.fromString(found);
        } catch (IllegalArgumentException e) {
            return false;
        }
        return id.compareAndSet(null, there) || there.equals(id.get());
    }

    private static final class NamedCall<Q, R> extends SimpleForwardingClientCall<Q, R> {
        private final AtomicReference<@Nullable UUID> id;
        private final Runnable onWrongCluster;

        NamedCall(
                ClientCall<Q, R> call,
                AtomicReference<@Nullable UUID> id,
                Runnable onWrongCluster) {
            super(call);
            this.id = id;
            this.onWrongCluster = onWrongCluster;
        }

        @Override
        public void start(Listener<R> listener, Metadata headers) {
            UUID known = id.get();
            if (known != null) {
                headers.put(HEADER, known.toString());
            }
            super.start(new CheckedAnswers<>(this, listener, id, onWrongCluster), headers);
        }
    }

    private static final class CheckedAnswers<R>
            extends ForwardingClientCallListener.SimpleForwardingClientCallListener<R> {
        private final ClientCall<?, R> call;
        private final AtomicReference<@Nullable UUID> id;
        private final Runnable onWrongCluster;
        private boolean refused;

        CheckedAnswers(
                ClientCall<?, R> call,
                ClientCall.Listener<R> listener,
                AtomicReference<@Nullable UUID> id,
                Runnable onWrongCluster) {
            super(listener);
            this.call = call;
            this.id = id;
            this.onWrongCluster = onWrongCluster;
        }

        @Override
        public void onHeaders(Metadata headers) {
            String found = headers.get(HEADER);
            if (found == null || isOurs(id, found)) {
                super.onHeaders(headers);
                return;
            }
            refused = true;
            call.cancel("the server belongs to another cluster", null);
            onWrongCluster.run();
            StatusRuntimeException refusal = refusal(id.get(), found);
            Metadata trailers = refusal.getTrailers();
            super.onClose(refusal.getStatus(), trailers == null ? new Metadata() : trailers);
        }

        @Override
        public void onMessage(R message) {
            if (!refused) {
                super.onMessage(message);
            }
        }

        @Override
        public void onReady() {
            if (!refused) {
                super.onReady();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (refused) {
                return;
            }
            if (status.getCode() == Status.Code.FAILED_PRECONDITION
                    && Failure.of(status, trailers, false).code() == ErrorCode.WRONG_CLUSTER) {
                onWrongCluster.run();
            }
            super.onClose(status, trailers);
        }
    }

    private static StatusRuntimeException refusal(@Nullable UUID own, String found) {
        return StatusProto.toStatusRuntimeException(
                com.google.rpc.Status.newBuilder()
                        .setCode(Code.FAILED_PRECONDITION_VALUE)
                        .setMessage(
                                "the server belongs to cluster "
                                        + found
                                        + ", this client to cluster "
                                        + own)
                        .addDetails(
                                Any.pack(
                                        ErrorInfo.newBuilder()
                                                .setDomain("ridgeline")
                                                .setReason(ErrorCode.WRONG_CLUSTER.name())
                                                .putMetadata("cluster", found)
                                                .build()))
                        .build());
    }
}
