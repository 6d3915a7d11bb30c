package io.ridgeline.it.process;

import io.ridgeline.cli.backup.store.S3Clients;
import io.ridgeline.spi.tck.FreePorts;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/// A real S3 server on loopback, with one bucket.
public final class S3Server implements AutoCloseable {
    public static final String BUCKET = "backups";
    public static final String PASSWORD = "only-for-this-test";

    private static final String USER = "tester";

    private final int port = FreePorts.tcp();
    private final Command.Running process;

    private S3Server(Path folder) {
        process =
                Command.of(
                                folder,
                                TestEnvironment.toolOrSkip("s3", "minio").toString(),
                                "server",
                                "--quiet",
                                "--address",
                                "127.0.0.1:" + port,
                                "--certs-dir",
                                "certs",
                                "objects")
                        .with("MINIO_ROOT_USER", USER)
                        .with("MINIO_ROOT_PASSWORD", PASSWORD)
                        .with("MINIO_BROWSER", "off")
                        .with("MINIO_UPDATE", "off")
                        .with("MINIO_CI_CD", "on")
                        .start();
    }

    /// Starts a server that stores its objects in a folder, or skips the test if it is not
    /// installed.
    public static S3Server startOrSkip(Path folder) {
        S3Server server = new S3Server(folder);
        try (S3Client s3 = client(server.port)) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(3))
                    .ignoreExceptions()
                    .until(() -> s3.listBuckets().buckets().isEmpty());
            s3.createBucket(create -> create.bucket(BUCKET));
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        return server;
    }

    /// {@return the port of the server}
    public int port() {
        return port;
    }

    /// {@return a client for the server, or for a proxy in front of it}
    public static S3Client client(int port) {
        return S3Clients.builder()
                .endpointOverride(URI.create("http://127.0.0.1:" + port))
                .region(Region.US_EAST_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(
                                AwsBasicCredentials.create(USER, PASSWORD)))
                .build();
    }

    /// {@return the variables with which a command keeps encrypted backups behind a port} The
    /// endpoint has a name, since the SDK addresses buckets by path anyway for an IP address.
    public static Map<String, String> environment(int port) {
        String endpoint = "http://localhost:" + port;
        return Map.of(
                "AWS_ENDPOINT_URL", endpoint,
                "AWS_ENDPOINT_URL_S3", endpoint,
                "AWS_REGION", "us-east-1",
                "AWS_ACCESS_KEY_ID", USER,
                "AWS_SECRET_ACCESS_KEY", PASSWORD,
                "AWS_EC2_METADATA_DISABLED", "true",
                "RIDGELINE_BACKUP_KEY", "01".repeat(32));
    }

    @Override
    public void close() {
        process.close();
    }
}
