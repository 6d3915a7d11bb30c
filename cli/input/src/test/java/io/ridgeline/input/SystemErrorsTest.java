package io.ridgeline.input;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.MalformedInputException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class SystemErrorsTest {
    @Test
    void anErrorWithAFileNamesItsCauseAndTheNextStep() {
        assertThat(SystemErrors.describe(new NoSuchFileException("a")))
                .isEqualTo("a: no such file or folder; check the path");
        assertThat(SystemErrors.describe(new FileSystemException("a", null, "Is a directory")))
                .isEqualTo("a: a folder, but a file is needed; check the path");
    }

    @Test
    void aFullDiskIsRecognizedByTheTextOfTheSystem() {
        assertThat(SystemErrors.describe(new IOException("No space left on device")))
                .isEqualTo("No space left on device; free some space, and repeat the command");
    }

    @Test
    void anUnknownTextStaysAsItIs() {
        assertThat(SystemErrors.describe(new IOException("Datenträger voll")))
                .isEqualTo("Datenträger voll");
    }

    @Test
    void anErrorWithoutAFileGetsOne() {
        IOException named = SystemErrors.naming(Path.of("a"), new MalformedInputException(1));

        assertThat(SystemErrors.describe(named))
                .isEqualTo("a: not text in UTF-8 or UTF-16; check that it is the right file");
    }

    @Test
    void anErrorKeepsTheFileThatItNames() {
        IOException denied = new AccessDeniedException("folder");

        assertThat(SystemErrors.naming(Path.of("folder/a"), denied)).isSameAs(denied);
    }
}
