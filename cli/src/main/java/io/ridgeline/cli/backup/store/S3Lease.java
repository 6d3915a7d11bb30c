package io.ridgeline.cli.backup.store;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.Closeable;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/// The lock of a folder in S3: an object that its holder keeps changing with conditional writes.
/// Another writer takes it over after watching it stay the same for the lease time, so no clocks
/// are compared. Thread-safe; methods throw [SdkException].
final class S3Lease implements Closeable {
    private static final int RENEWALS = 6;

    private final S3Client s3;
    private final String bucket;
    private final String key;
    private final long leaseNanos;
    private final String owner = UUID.randomUUID() + " ";
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());
    private long writes;
    private long renewedNanos;
    private boolean isExclusive = true;

    /// Some servers, such as Ceph, match an ETag only without its quotes.
    private boolean stripsQuotes;

    /// The ETag of the last write; null unless the lease is held.
    private @Nullable String heldTag;

    private record State(String content, String tag) {}

    S3Lease(S3Client s3, String bucket, String key, Duration time) {
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
        this.leaseNanos = time.toNanos();
    }

    /// {@return false if another writer is at work} Waits for the lease of one that has died.
    synchronized boolean acquire() {
        Optional<State> first = read();
        Optional<State> seen = first;
        long since = System.nanoTime();
        while (seen.isPresent() && System.nanoTime() - since < leaseNanos) {
            LockSupport.parkNanos(leaseNanos / (5 * RENEWALS));
            seen = read();
            if (seen.isPresent() && !seen.equals(first)) {
                return false;
            }
        }
        replace(seen.map(State::tag).orElse(null));
        if (heldTag == null) {
            return false;
        }
        isExclusive = refuses(null) && refuses("\"" + "0".repeat(32) + "\"");
        var _ =
                timer.scheduleWithFixedDelay(
                        this::renew,
                        leaseNanos / RENEWALS,
                        leaseNanos / RENEWALS,
                        TimeUnit.NANOSECONDS);
        return true;
    }

    /// {@return whether the server checks the conditions of writes}
    synchronized boolean isExclusive() {
        return isExclusive;
    }

    /// Tries a write whose condition does not hold.
    private boolean refuses(@Nullable String wrongTag) {
        try {
            heldTag = put(wrongTag, nextContent());
            return false;
        } catch (S3Exception e) {
            if (isConflict(e) || e.statusCode() == 501) {
                return isConflict(e);
            }
            throw e;
        }
    }

    /// {@return whether the lease is held, for half of its time at least}
    synchronized boolean isHeld() {
        if (heldTag != null && System.nanoTime() - renewedNanos > leaseNanos / 2) {
            replace(heldTag);
        }
        return heldTag != null;
    }

    private synchronized void renew() {
        try {
            if (heldTag != null) {
                replace(heldTag);
            }
        } catch (SdkException _) {
            // The next write tries again, and reports the error.
        }
    }

    /// @param tag the expected ETag; null if the object must not exist
    private void replace(@Nullable String tag) {
        long start = System.nanoTime();
        byte[] content = nextContent();
        if (!isExclusive && read().filter(state -> state.content().startsWith(owner)).isEmpty()) {
            heldTag = null;
            return;
        }
        try {
            heldTag = put(tag, content);
            renewedNanos = start;
        } catch (S3Exception e) {
            if (!isConflict(e)) {
                throw e;
            }
            Optional<State> found = read();
            if (e.statusCode() == 412
                    && found.filter(state -> state.tag().equals(tag)).isPresent()) {
                if (stripsQuotes) {
                    throw SdkException.create(
                            "the server refuses If-Match with the current ETag; if no other command is running, delete this object",
                            e);
                }
                stripsQuotes = true;
                replace(tag);
                return;
            }
            // A write whose answer was lost makes its own repetition fail.
            Optional<State> own = found.filter(state -> state.content().startsWith(owner));
            heldTag = own.map(State::tag).orElse(null);
            if (own.isPresent() && own.get().content().equals(new String(content, US_ASCII))) {
                renewedNanos = start;
            }
        }
    }

    private byte[] nextContent() {
        return (owner + writes++).getBytes(US_ASCII);
    }

    /// {@return the new ETag}
    private String put(@Nullable String tag, byte[] content) {
        return s3.putObject(
                        put ->
                                put.bucket(bucket)
                                        .key(key)
                                        .contentMD5(S3Store.md5(content))
                                        .ifMatch(
                                                tag != null && stripsQuotes
                                                        ? tag.replace("\"", "")
                                                        : tag)
                                        .ifNoneMatch(tag == null ? "*" : null),
                        RequestBody.fromBytes(content))
                .eTag();
    }

    private static boolean isConflict(S3Exception e) {
        return e.statusCode() == 412 || e.statusCode() == 409 || e instanceof NoSuchKeyException;
    }

    private Optional<State> read() {
        try {
            return Optional.of(
                    s3.getObject(
                            get -> get.bucket(bucket).key(key),
                            (response, body) ->
                                    new State(
                                            new String(body.readAllBytes(), US_ASCII),
                                            response.eTag())));
        } catch (NoSuchKeyException _) {
            return Optional.empty();
        }
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
        try {
            if (isHeld()) {
                s3.deleteObject(delete -> delete.bucket(bucket).key(key));
            }
        } catch (SdkException _) {
            // The lease expires by itself.
        }
        heldTag = null;
    }
}
