package io.ridgeline.cli.backup.store;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// The objects below a prefix in a bucket, named like the files of a local folder.
public final class S3Store implements BackupStore {
    private static final Pattern URL =
            Pattern.compile("(?i:s3)://([A-Za-z0-9][A-Za-z0-9._-]{2,})(?:/+(.*?))?/*");
    private static final Duration LEASE = Duration.ofSeconds(30);

    private final S3Client s3;
    private final String bucket;
    private final String prefix;
    private final Duration leaseTime;
    private final Set<String> warnings = ConcurrentHashMap.newKeySet();
    private volatile boolean hasSeenVersion;
    private volatile @Nullable S3Lease lease;
    private @Nullable Map<String, Long> sizes;

    /// @param s3 is closed with the store
    /// @param prefix empty, or with a `/` at its end
    /// @param leaseTime the time after which the lock of a silent writer is taken over
    public S3Store(S3Client s3, String bucket, String prefix, Duration leaseTime) {
        this.s3 = s3;
        this.bucket = bucket;
        this.prefix = prefix;
        this.leaseTime = leaseTime;
    }

    /// {@return the store at `s3://BUCKET/PREFIX`; empty if the text has another form}
    public static Optional<BackupStore> open(String url) throws IOException {
        Matcher parts = URL.matcher(url);
        if (!parts.matches()) {
            return Optional.empty();
        }
        String prefix =
                parts.group(2) == null || parts.group(2).isEmpty() ? "" : parts.group(2) + "/";
        try {
            return Optional.of(
                    new S3Store(S3Clients.fromEnvironment(), parts.group(1), prefix, LEASE));
        } catch (SdkException | IllegalArgumentException | NullPointerException e) {
            // The SDK reports an endpoint without a scheme with a NullPointerException.
            throw new IOException(
                    "cannot use %s; check AWS_REGION and AWS_ENDPOINT_URL: %s"
                            .formatted(url, e.getMessage()),
                    e);
        }
    }

    /// Runs a request. The SDK has already repeated one that fails.
    private <T> T call(String action, String path, Supplier<T> request) {
        try {
            return request.get();
        } catch (SdkException e) {
            throw new UncheckedIOException(
                    new IOException(
                            "cannot %s s3://%s/%s%s: %s"
                                    .formatted(action, bucket, prefix, path, e.getMessage()),
                            e));
        }
    }

    @Override
    public Optional<Closeable> lock() {
        S3Lease wanted = new S3Lease(s3, bucket, prefix + "lock", leaseTime);
        if (!call("write", "lock", wanted::acquire)) {
            return Optional.empty();
        }
        lease = wanted;
        if (!wanted.isExclusive()) {
            warnings.add(
                    "the server of %s ignores conditional writes, so its lock cannot exclude a command that starts at the same moment; never run two of create, prune and scrub at once"
                            .formatted(this));
        }
        return Optional.of(wanted);
    }

    private void requireLease() throws IOException {
        S3Lease held = lease;
        if (held != null && !call("write", "lock", held::isHeld)) {
            throw new IOException(
                    "another command has taken over the lock of %s, since this one was silent for too long; wait for it, and repeat this one"
                            .formatted(this));
        }
    }

    @Override
    public List<String> list(String folder) {
        String start = prefix + (folder.isEmpty() ? "" : folder + "/");
        return call(
                "list",
                folder,
                () -> {
                    List<String> keys = new ArrayList<>();
                    for (ListObjectsV2Response page :
                            s3.listObjectsV2Paginator(
                                    list -> list.bucket(bucket).prefix(start).delimiter("/"))) {
                        page.contents().forEach(each -> keys.add(each.key()));
                        page.commonPrefixes().forEach(each -> keys.add(each.prefix()));
                    }
                    // Consoles store a folder as an empty object with its name.
                    return keys.stream()
                            .map(key -> key.substring(start.length()).replace("/", ""))
                            .filter(name -> !name.isEmpty())
                            .distinct()
                            .toList();
                });
    }

    @Override
    public boolean lacks(String path) {
        return call(
                "read",
                path,
                () -> {
                    try {
                        s3.headObject(head -> head.bucket(bucket).key(prefix + path));
                        return false;
                    } catch (NoSuchKeyException _) {
                        return true;
                    }
                });
    }

    /// Lists all objects once, which takes a request for 1,000 of them.
    @Override
    public synchronized long size(String path) {
        if (sizes == null) {
            sizes =
                    call(
                            "list",
                            "",
                            () -> {
                                Map<String, Long> all = new HashMap<>();
                                s3.listObjectsV2Paginator(
                                                list -> list.bucket(bucket).prefix(prefix))
                                        .contents()
                                        .forEach(each -> all.put(each.key(), each.size()));
                                return all;
                            });
        }
        return sizes.getOrDefault(prefix + path, 0L);
    }

    @Override
    public byte[] read(String path) throws IOException {
        return call(
                        "read",
                        path,
                        () -> {
                            try {
                                return Optional.of(
                                        s3.getObject(
                                                get -> get.bucket(bucket).key(prefix + path),
                                                (response, body) -> {
                                                    if (response.versionId() != null) {
                                                        hasSeenVersion = true;
                                                    }
                                                    return body.readAllBytes();
                                                }));
                            } catch (NoSuchKeyException _) {
                                return Optional.<byte[]>empty();
                            }
                        })
                .orElseThrow(() -> new NoSuchFileException(this + "/" + path));
    }

    @Override
    public void write(String path, byte[] content) throws IOException {
        requireLease();
        call(
                "write",
                path,
                () ->
                        s3.putObject(
                                put ->
                                        put.bucket(bucket)
                                                .key(prefix + path)
                                                .contentMD5(md5(content)),
                                RequestBody.fromBytes(content)));
    }

    static String md5(byte[] content) {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("MD5").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void delete(String path) throws IOException {
        requireLease();
        call(
                "delete",
                path,
                () -> s3.deleteObject(delete -> delete.bucket(bucket).key(prefix + path)));
    }

    @Override
    public List<Version> earlierVersions() throws IOException {
        try {
            return s3
                    .listObjectVersionsPaginator(list -> list.bucket(bucket).prefix(prefix))
                    .versions()
                    .stream()
                    .filter(each -> Boolean.FALSE.equals(each.isLatest()))
                    .map(each -> version(each.key().substring(prefix.length()), each.versionId()))
                    .toList();
        } catch (SdkException e) {
            String problem =
                    "cannot list the versions in %s, which needs s3:ListBucketVersions: %s"
                            .formatted(this, e.getMessage());
            if (hasSeenVersion
                    || !(e instanceof S3Exception refusal
                            && Set.of(403, 405, 501).contains(refusal.statusCode()))) {
                throw new IOException(problem, e);
            }
            warnings.add(
                    "if the bucket has ever had versioning, it may keep erased content; "
                            + problem);
            return List.of();
        }
    }

    private Version version(String path, String id) {
        return new Version(
                path,
                () ->
                        call(
                                "delete a version of",
                                path,
                                () ->
                                        s3.deleteObject(delete ->
                                                delete.bucket(bucket)
                                                        .key(prefix + path)
                                                        .versionId(id))));
    }

    @Override
    public List<String> warnings() {
        return warnings.stream().sorted().toList();
    }

    /// An object is durable once its upload is answered.
    @Override
    public void sync(String folder) {}

    @Override
    public void close() {
        s3.close();
    }

    @Override
    public String toString() {
        return ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "");
    }
}
