package io.ridgeline.cli.output;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Path;

/// The standard output of the process. Distinguishes a reader that has ended, as `head` does, from
/// a full disk.
public final class StandardOutput extends FileOutputStream {
    private static final Path SELF = Path.of("/dev/stdout");

    StandardOutput() {
        super(FileDescriptor.out);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        try {
            super.write(bytes, offset, length);
        } catch (IOException e) {
            throw isPipe() ? new ReaderEndedException(e) : e;
        }
    }

    /// Writing to a pipe fails only if its reader has ended. The error's text depends on the
    /// system's language.
    private static boolean isPipe() {
        try {
            Path _ = SELF.toRealPath();
            return false;
        } catch (IOException e) {
            // A pipe has no name in the file system.
            return true;
        }
    }

    /// The reader of the output has ended.
    public static final class ReaderEndedException extends IOException {
        private static final long serialVersionUID = 1;

        ReaderEndedException(IOException cause) {
            super(cause);
        }
    }
}
