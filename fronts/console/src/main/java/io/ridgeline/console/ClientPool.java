package io.ridgeline.console;

import io.netty.util.NetUtil;
import io.ridgeline.admin.OperationException;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.access.DelegatedLogins;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.node.Node;
import io.vertx.core.Vertx;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.security.auth.x500.X500Principal;

/// Keeps a client for each login while it is in use, so that an unused console has neither threads
/// nor connections. Thread-safe.
final class ClientPool {
    private static final int CLIENTS_MAX = 8;

    private static final Duration IDLE_TIME = Duration.ofSeconds(30);

    /// Longer than the poll that precedes a recovery.
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Node node;
    private final Supplier<List<X509Certificate>> ownChain;
    private final Vertx vertx;
    private final TlsProbe probe = new TlsProbe();
    private final Map<Key, Pooled> clients = new HashMap<>();

    /// @param ownChain the certificates of this node; a renewal needs new clients
    private record Key(Credentials credentials, List<X509Certificate> ownChain, boolean usesTls) {}

    private static final class Pooled {
        final RidgelineClient client;
        int requests;
        long idleTimer = -1;

        Pooled(RidgelineClient client) {
            this.client = client;
        }
    }

    /// @param ownChain the current certificate of this node and its issuers; none without TLS
    ClientPool(Node node, Supplier<List<X509Certificate>> ownChain, Vertx vertx) {
        this.node = node;
        this.ownChain = ownChain;
        this.vertx = vertx;
    }

    /// Runs an action with a client that is logged in with verified credentials.
    JsonFields use(Credentials credentials, Function<RidgelineClient, JsonFields> action) {
        Key key = new Key(credentials, ownChain.get(), usesTls());
        Pooled pooled = acquire(key);
        try {
            return action.apply(pooled.client);
        } finally {
            release(key, pooled);
        }
    }

    private boolean usesTls() {
        RidgelineConfig config = node.configuration().values();
        boolean hasCertificate = config.tls().certificate().isPresent();
        if (!hasCertificate || !config.tls().mesh()) {
            return hasCertificate;
        }
        RunningNode running = ifRunning(Optional.ofNullable(node.running()));
        return probe.allAcceptTls(
                running.reachableMembers().stream()
                        .map(each -> running.clientAddress(each.node()))
                        .toList(),
                () -> NodeCertificates.trusted(ownChain.get(), config.console().ca()));
    }

    /// {@return the address at which clients reach this node, as host:port}
    String advertisedAddress() {
        return ifRunning(Optional.ofNullable(node.running()))
                .clientAddress(node.configuration().node());
    }

    /// Closes all clients, which ends their requests. Call it once the node has stopped.
    void close() {
        List<Pooled> all;
        synchronized (this) {
            all = List.copyOf(clients.values());
            clients.clear();
        }
        all.forEach(pooled -> pooled.client.close());
    }

    private synchronized Pooled acquire(Key key) {
        Pooled pooled = clients.get(key);
        if (pooled == null) {
            if (clients.size() >= CLIENTS_MAX) {
                // The console's limit of requests bounds the number of those in use.
                List.copyOf(clients.keySet()).forEach(this::closeIfIdle);
            }
            pooled = new Pooled(connect(key));
            clients.put(key, pooled);
        }
        vertx.cancelTimer(pooled.idleTimer);
        pooled.requests++;
        return pooled;
    }

    private synchronized void release(Key key, Pooled pooled) {
        if (--pooled.requests == 0 && !node.isStopping()) {
            pooled.idleTimer =
                    vertx.setTimer(
                            IDLE_TIME.toMillis(),
                            _ -> Thread.startVirtualThread(() -> closeIfIdle(key)));
        }
    }

    private synchronized void closeIfIdle(Key key) {
        Pooled pooled = clients.get(key);
        if (pooled != null && pooled.requests == 0) {
            clients.remove(key);
            vertx.cancelTimer(pooled.idleTimer);
            Thread.startVirtualThread(pooled.client::close);
        }
    }

    private RidgelineClient connect(Key key) {
        DelegatedLogins logins = ifRunning(node.delegatedLogins());
        RidgelineConfig config = node.configuration().values();
        RidgelineClient.Builder client =
                RidgelineClient.builder()
                        .timeout(TIMEOUT)
                        .readTimeout(TIMEOUT)
                        .failFast()
                        .userAgent("ridgeline-console");
        if (key.usesTls()) {
            // Only this address is certain to be in the certificate.
            client.servers(advertisedAddress())
                    .tls(NodeCertificates.trusted(key.ownChain(), config.console().ca()));
        }
        // The advertised address may be a forwarded port that works only from outside.
        boolean listensEverywhere = Set.of("0.0.0.0", "::").contains(config.host());
        client.servers(
                NetUtil.toSocketAddressString(
                        listensEverywhere ? "localhost" : config.host(), config.port()));
        X500Principal certificate = key.credentials().certificate();
        if (!key.credentials().token().isEmpty()) {
            client.token(key.credentials().token());
        } else if (certificate != null) {
            client.token(() -> logins.issue(certificate));
        }
        return client.build();
    }

    private <T> T ifRunning(Optional<T> part) {
        if (part.isEmpty() || node.isStopping()) {
            throw new OperationException(
                    ErrorCode.NOT_READY,
                    "this node is starting or stopping; wait, or open the console of another node");
        }
        return part.get();
    }
}
