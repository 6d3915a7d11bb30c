package io.ridgeline.runtime.node.quarkus;

import com.google.protobuf.ByteString;
import io.ridgeline.runtime.thread.TimerThread;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jboss.logging.Logger;

/// Reloads the certificate, its key and the authorities of clients when their files change.
///
/// Only one reload runs at a time, however long it takes. Unchanged files cause none, because
/// Vert.x drops connections that arrive during a reload.
final class CertificateReloader {
    private static final Logger LOG = Logger.getLogger(CertificateReloader.class);

    private final List<Path> files;
    private final Runnable reload;

    /// The contents at the last attempt. The first check always reloads, because the files may have
    /// changed since the node loaded them at its start.
    private List<Optional<ByteString>> attempted = List.of();

    private boolean hasFailed;

    /// @param reload puts the files into use, or throws
    CertificateReloader(List<Path> files, Runnable reload) {
        this.files = files;
        this.reload = reload;
    }

    void start(TimerThread timer, Duration pause) {
        timer.repeat(pause, pause, this::check);
    }

    /// Reloads if a file has changed, or the last attempt has failed. For one thread.
    void check() {
        // Read first, so that the next check notices a change during the reload.
        List<Optional<ByteString>> contents = read();
        boolean hasChanged = !contents.equals(attempted);
        if (!hasChanged && !hasFailed) {
            return;
        }
        attempted = contents;
        try {
            reload.run();
            hasFailed = false;
        } catch (RuntimeException e) {
            hasFailed = true;
            if (hasChanged) {
                LOG.errorf("the previous certificate remains in use: %s", e.getMessage());
            }
        }
    }

    /// {@return the content of each file; empty if it cannot be read}
    private List<Optional<ByteString>> read() {
        List<Optional<ByteString>> contents = new ArrayList<>();
        for (Path file : files) {
            try {
                contents.add(Optional.of(ByteString.copyFrom(Files.readAllBytes(file))));
            } catch (IOException _) {
                contents.add(Optional.empty());
            }
        }
        return contents;
    }
}
