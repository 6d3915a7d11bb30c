package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.ridgeline.http.HttpFront;
import io.ridgeline.http.exchange.Route;
import io.ridgeline.runtime.node.service.NodeAssembly;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Test;

/// The routes of the HTTP API agree with the files that describe them.
@QuarkusTest
@QuarkusTestResource(TestNode.class)
class OpenApiTest {
    @Inject NodeAssembly assembly;

    @Test
    void theDocumentHasTheSameOperationsAndQueryParametersAsTheRoutes() throws IOException {
        JsonNode document =
                new ObjectMapper()
                        .readTree(
                                RestAssured.given()
                                        .port(TestNode.managementPort())
                                        .get("/v1/openapi.json")
                                        .asString());
        Map<String, Set<String>> described = new TreeMap<>();
        document.get("paths")
                .properties()
                .forEach(path ->
                        path.getValue()
                                .properties()
                                .forEach(operation -> {
                                    if (operation.getValue().isObject()) {
                                        described.put(
                                                operation.getKey().toUpperCase(Locale.ROOT)
                                                        + " "
                                                        + path.getKey(),
                                                Stream.of(path.getValue(), operation.getValue())
                                                        .flatMap(owner ->
                                                                owner.path("parameters")
                                                                        .valueStream())
                                                        .map(parameter ->
                                                                parameter.has("$ref")
                                                                        ? document.at(
                                                                                parameter
                                                                                        .get("$ref")
                                                                                        .asText()
                                                                                        .substring(
                                                                                                1))
                                                                        : parameter)
                                                        .filter(parameter ->
                                                                parameter
                                                                        .get("in")
                                                                        .asText()
                                                                        .equals("query"))
                                                        .map(parameter ->
                                                                parameter.get("name").asText())
                                                        .collect(Collectors.toSet()));
                                    }
                                }));

        assertThat(described)
                .isEqualTo(
                        routes().stream()
                                .collect(
                                        Collectors.toMap(
                                                route -> route.method() + " " + path(route),
                                                route -> Set.copyOf(route.parameters()))));
    }

    @Test
    void eachRouteHasItsOwnSeriesInTheMetrics() {
        List<String> patterns =
                ConfigProvider.getConfig()
                        .getValues(
                                "quarkus.micrometer.binder.http-server.match-patterns",
                                String.class);

        assertThat(patterns)
                .containsAll(
                        routes().stream()
                                .map(OpenApiTest::path)
                                .map(path -> path.replaceAll("\\{\\w+}", "[^/]+") + "=" + path)
                                .toList());
    }

    private static String path(Route route) {
        return String.join("/", route.path());
    }

    private List<Route> routes() {
        return assembly.fronts().stream()
                .filter(HttpFront.class::isInstance)
                .flatMap(front -> ((HttpFront) front).routes().stream())
                .toList();
    }
}
