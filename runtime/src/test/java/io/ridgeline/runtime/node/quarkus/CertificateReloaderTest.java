package io.ridgeline.runtime.node.quarkus;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.runtime.thread.NodeThreads;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class CertificateReloaderTest {
    private final Path certificate;
    private final Path key;
    private final List<String> attempts = new ArrayList<>();
    private final CertificateReloader reloader;
    private boolean isFailing;

    CertificateReloaderTest(@TempDir Path folder) {
        certificate = write(folder.resolve("tls.crt"), "c1");
        key = write(folder.resolve("tls.key"), "k1");
        reloader = new CertificateReloader(List.of(certificate, key), this::reload);
    }

    private void reload() {
        try {
            attempts.add(Files.readString(certificate) + " " + Files.readString(key));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (isFailing) {
            throw new IllegalStateException("the files cannot be used");
        }
    }

    private static Path write(Path file, String content) {
        try {
            return Files.writeString(file, content);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void afterTheFirstCheckOnlyNewContentIsReloaded() {
        reloader.check();
        write(certificate, "c1");
        reloader.check();
        write(certificate, "c2");
        reloader.check();
        write(key, "k2");
        reloader.check();
        reloader.check();

        assertThat(attempts).containsExactly("c1 k1", "c2 k1", "c2 k2");
    }

    @Test
    void aFailedReloadIsRepeatedUntilItSucceeds() {
        isFailing = true;
        reloader.check();
        isFailing = false;
        reloader.check();
        reloader.check();

        assertThat(attempts).containsExactly("c1 k1", "c1 k1");
    }

    @Test
    void aMissingFileIsLoadedWhenItIsBack() throws IOException {
        Files.delete(key);
        reloader.check();
        write(key, "k2");
        reloader.check();

        assertThat(attempts).containsExactly("c1 k2");
    }

    /// Quarkus' own timer gives each reload another thread if the previous one is still running.
    @Test
    void reloadsThatTakeLongerThanTheIntervalShareOneThread() throws InterruptedException {
        CountDownLatch reloads = new CountDownLatch(20);
        Set<Thread> reloading = ConcurrentHashMap.newKeySet();
        Runnable renewedMeanwhile =
                () -> {
                    reloading.add(Thread.currentThread());
                    if (reloads.getCount() > 1) {
                        write(certificate, "renewal " + reloads.getCount());
                    }
                    reloads.countDown();
                };
        NodeThreads threads = new NodeThreads();
        try {
            new CertificateReloader(List.of(certificate), renewedMeanwhile)
                    .start(threads.timer("tls"), Duration.ofNanos(1));
            reloads.await();
        } finally {
            threads.stopTimers();
        }

        assertThat(reloading).hasSize(1);
    }
}
