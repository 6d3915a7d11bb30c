package io.ridgeline.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The quick checks of the files that [ClientFailoverIT] runs.
class FilesToCopyIT {
    private static final Path ROOT = TestEnvironment.root();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "python/ridgeline_client.py",
                "typescript/ridgeline.ts",
                "go/ridgeline/ridgeline.go"
            })
    void eachHasAtMost150Lines(String file) throws IOException {
        assertThat(Files.readAllLines(ROOT.resolve("examples").resolve(file)))
                .hasSizeLessThanOrEqualTo(150);
    }

    @ParameterizedTest
    @CsvSource({
        "python, python/kurrentdb/failover.py",
        "js, js/kurrentdb/failover.mjs",
        "go, go/kurrentdb/seats/failover.go"
    })
    void theManualShowsTheTestedWrapper(String language, String file) {
        Path page = ROOT.resolve("docs/migrating/kurrentdb-failover.md");

        assertThat(ROOT.resolve("integration-tests/src/test").resolve(file))
                .hasContent(CodeBlock.of(page, language + " wrapper"));
    }

    /// gRPC ignores a name that matches no method.
    @Test
    void theServiceConfigurationNamesMethodsThatExist() throws IOException {
        JsonNode config =
                new ObjectMapper().readTree(ROOT.resolve("api/grpc-service-config.json").toFile());
        List<String> methods =
                EventStoreGrpc.getServiceDescriptor().getMethods().stream()
                        .map(MethodDescriptor::getFullMethodName)
                        .toList();

        assertThat(config.findValues("name").stream().flatMap(JsonNode::valueStream))
                .map(name -> name.get("service").asText() + "/" + name.get("method").asText())
                .isNotEmpty()
                .isSubsetOf(methods);
    }
}
