package io.ridgeline.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.schema.ParsedSchema;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SchemaPluginsTest {
    @Test
    void aPluginGetsReadOnlyDataAndItsMessageBecomesOneShortLine() {
        ParsedSchema schema =
                new ParsedSchema() {
                    @Override
                    public Optional<String> findMismatch(ByteBuffer data) {
                        return Optional.of(data.isReadOnly() + "\n" + "x".repeat(1_000));
                    }

                    @Override
                    public List<String> findIncompatibilities(ParsedSchema writer) {
                        return List.of();
                    }
                };
        assertThat(SchemaPlugins.findMismatch(schema, ByteBuffer.allocate(1)))
                .contains("true " + "x".repeat(295) + "…");
    }
}
