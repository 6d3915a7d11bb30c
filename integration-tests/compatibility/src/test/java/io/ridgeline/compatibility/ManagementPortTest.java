package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class ManagementPortTest {
    private static Description describe(String route, int status, String body) {
        Description description = new Description();
        ManagementPort.describe(
                route, status, "application/json; charset=UTF-8", body, description);
        return description;
    }

    @Test
    void aRouteThatIsGoneIsABreak() {
        assertThat(describe("/a", 404, "{}").breaksSince(describe("/a", 200, "{}")))
                .containsExactly(
                        "lost: GET /a : answers 200", "lost: GET /a : returns application/json");
    }

    @Test
    void theResultOfAHealthCheckMayChangeButNotItsName() {
        Description release = describe("/q/health", 200, "{\"checks\":[{\"name\":\"a\"}]}");
        assertThat(
                        describe("/q/health", 503, "{\"checks\":[{\"name\":\"b\"}]}")
                                .breaksSince(release))
                .containsExactly("lost: GET /q/health : has the check a");
    }

    private static Description api(String request, String response) throws IOException {
        return OpenApi.describe(
                """
                {"paths": {"/a": {"post": {"requestBody": {"content": {"json": {"schema": {"$ref": "#/request"}}}},
                 "responses": {"200": {"content": {"json": {"schema": %s}}}}}}}, "request": %s}
                """
                        .formatted(response, request)
                        .replace('\'', '"'));
    }

    @Test
    void anOperationMayGetOptionalFieldsButNeitherLoseNorDemandOne() throws IOException {
        String one = "{'properties': {'x': {}}}";
        String two = "{'properties': {'x': {}, 'y': {}}}";
        String demanding = "{'properties': {'x': {}}, 'required': ['x']}";

        assertThat(api(two, demanding).breaksSince(api(one, one))).isEmpty();
        assertThat(api(demanding, one).breaksSince(api(one, two)))
                .containsExactly(
                        "lost: POST /a 200 json $.y : exists",
                        "new restriction: POST /a takes json $ ! needs x");
    }
}
