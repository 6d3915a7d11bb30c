package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.vertx.http.ManagementInterface;
import io.restassured.RestAssured;
import io.vertx.ext.web.Route;
import io.vertx.ext.web.Router;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// The routes of the management port, on a node without logins.
@QuarkusTest
@QuarkusTestResource(TestNode.class)
class ManagementRoutesTest {
    @Inject Routes routes;

    @Singleton
    static class Routes {
        private @Nullable Router router;

        void onRouter(@Observes ManagementInterface management) {
            router = management.router();
        }

        List<String> paths() {
            return Objects.requireNonNull(router).getRoutes().stream()
                    .map(Route::getPath)
                    .filter(Objects::nonNull)
                    .distinct()
                    .toList();
        }
    }

    @Test
    void everyRouteHasARowInTheMatrixOfAccessRights() {
        assertThat(routes.paths())
                .as("give a new route a row in AccessMatrixIT, and list it here")
                .containsExactlyInAnyOrder(
                        "/",
                        "/console/",
                        "/console/api/",
                        "/q/metrics",
                        "/q/metrics/",
                        "/q/health",
                        "/q/health/live",
                        "/q/health/ready",
                        "/q/health/started",
                        "/q/health/well",
                        "/q/health-ui",
                        "/q/health/group",
                        "/q/health/group/");
    }

    @Test
    void pagesOfOtherOriginsReadNothingButTheProbes() {
        for (String path : routes.paths()) {
            if (path.startsWith("/q/") && !path.endsWith("/live") && !path.endsWith("/ready")) {
                RestAssured.given()
                        .port(TestNode.managementPort())
                        .header("Origin", "https://other.test")
                        .header("Authorization", "Bearer any")
                        .get(path)
                        .then()
                        .statusCode(403)
                        .header("Access-Control-Allow-Origin", (String) null);
            }
        }
        RestAssured.given()
                .port(TestNode.managementPort())
                .get("/q/metrics")
                .then()
                .statusCode(200);
    }
}
