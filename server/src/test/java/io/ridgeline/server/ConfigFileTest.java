package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.spi.config.ConfigurationException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigFileTest {
    @TempDir Path folder;

    private Path file(byte[] content) throws IOException {
        return Files.write(folder.resolve("ridgeline.properties"), content);
    }

    @Test
    void aFileIsReadAsUtf8() throws IOException {
        Path file = file("ridgeline.data=/d\u00E4ta\n".getBytes(StandardCharsets.UTF_8));
        assertThat(ConfigFile.read(file).getValue("ridgeline.data")).isEqualTo("/d\u00E4ta");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aFileFromWindowsIsReadLikeAnyOther(Charset charset) throws IOException {
        Path file = file("\uFEFFridgeline.data=/d\u00E4ta\r\n".getBytes(charset));
        assertThat(ConfigFile.read(file).getProperties())
                .isEqualTo(Map.of("ridgeline.data", "/d\u00E4ta"));
    }

    @Test
    void aFileThatIsNotUtf8IsRefused() throws IOException {
        Path file = file("ridgeline.data=/d\u00E4ta\n".getBytes(StandardCharsets.ISO_8859_1));
        assertThatThrownBy(() -> ConfigFile.read(file))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageContaining("ridgeline.properties is not valid UTF-8");
    }
}
