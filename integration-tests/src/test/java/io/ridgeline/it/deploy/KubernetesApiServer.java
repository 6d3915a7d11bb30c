package io.ridgeline.it.deploy;

import static org.awaitility.Awaitility.await;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;

/// The real API server of Kubernetes on loopback. It validates and stores resources, but no
/// controller runs them.
final class KubernetesApiServer implements AutoCloseable {
    private final Path folder;
    private final Command.Running etcd;
    private final Command.Running server;

    KubernetesApiServer(Path folder) throws IOException {
        this.folder = folder;
        int port = FreePorts.tcp();
        String store = "http://127.0.0.1:" + FreePorts.tcp();
        String peer = "http://127.0.0.1:" + FreePorts.tcp();
        String token = UUID.randomUUID().toString();
        Files.writeString(folder.resolve("tokens.csv"), token + ",tester,1,system:masters\n");
        Files.writeString(
                folder.resolve("kubeconfig"),
                """
                apiVersion: v1
                kind: Config
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true}}]
                users: [{name: test, user: {token: %s}}]
                contexts: [{name: test, context: {cluster: test, user: test}}]
                current-context: test
                """
                        .formatted(port, token));
        etcd =
                shell(
                                """
                                exec etcd --data-dir etcd --listen-client-urls %1$s --advertise-client-urls %1$s \\
                                  --listen-peer-urls %2$s --initial-advertise-peer-urls %2$s --initial-cluster default=%2$s
                                """
                                        .formatted(store, peer))
                        .start();
        // The advertised address is one for documentation, since loopback is refused. Nothing uses
        // it.
        server =
                shell(
                                """
                                openssl genrsa -out accounts.key 2048
                                exec kube-apiserver --etcd-servers %s --bind-address 127.0.0.1 --secure-port %d --cert-dir certificates \\
                                  --advertise-address 192.0.2.1 --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/16 \\
                                  --token-auth-file tokens.csv --authorization-mode RBAC --service-account-issuer test \\
                                  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key
                                """
                                        .formatted(store, port))
                        .start();
        try {
            await().atMost(Duration.ofMinutes(4))
                    .pollInterval(Duration.ofSeconds(1))
                    .failFast(() -> {
                        if (!server.process().isAlive()) {
                            throw new AssertionError(server.err() + etcd.err());
                        }
                    })
                    .until(() ->
                            shell("kubectl get --raw /readyz && kubectl get namespace default")
                                            .run()
                                            .exit()
                                    == 0);
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    /// {@return commands in which `helm` and `kubectl` know only this server}
    Command shell(String commands) {
        return shell(folder, commands);
    }

    /// {@return commands that have Helm, and no configuration but that in a folder}
    static Command shell(Path folder, String commands) {
        Path tools = TestEnvironment.toolOrSkip("kubernetes", "helm").getParent();
        return Command.bash(folder, commands)
                .with("PATH", tools + ":" + System.getenv("PATH"))
                .with("HOME", folder.toString())
                .with("KUBECONFIG", folder.resolve("kubeconfig").toString());
    }

    @Override
    public void close() {
        server.close();
        etcd.close();
    }
}
