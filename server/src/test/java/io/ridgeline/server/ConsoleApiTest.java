package io.ridgeline.server;

import static org.hamcrest.Matchers.containsString;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.restassured.RestAssured;
import io.restassured.specification.RequestSpecification;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The protection of the console against other sites, on a node without logins.
@QuarkusTest
@QuarkusTestResource(TestNode.class)
class ConsoleApiTest {
    private static final String SESSION = "/console/api/session";

    private static RequestSpecification request() {
        return RestAssured.given().port(TestNode.managementPort()).urlEncodingEnabled(false);
    }

    private static RequestSpecification fromPage() {
        return request()
                .header("X-Ridgeline-Console", "true")
                .contentType("application/json")
                .body("{}");
    }

    @Test
    void otherSitesCannotSendRequests() {
        fromPage().post(SESSION).then().statusCode(200);
        request().post(SESSION).then().statusCode(403);
        request().get(SESSION).then().statusCode(404);
        fromPage().header("Sec-Fetch-Site", "same-site").post(SESSION).then().statusCode(403);
        for (String origin : List.of("http://other.test", "http://localhost:1", "null")) {
            fromPage().header("Origin", origin).post(SESSION).then().statusCode(403);
        }
        fromPage()
                .header("Origin", "http://localhost:" + TestNode.managementPort())
                .post(SESSION)
                .then()
                .statusCode(200)
                .header("Access-Control-Allow-Origin", (String) null);
    }

    @Test
    void namesThatCanBeReboundAreRefused() {
        fromPage().header("Host", "127.0.0.1.other.test").post(SESSION).then().statusCode(403);
        fromPage().header("Host", "[::1]:9000").post(SESSION).then().statusCode(200);
    }

    @Test
    void onlyTheFilesOfThePageAreServed() {
        request()
                .get("/console/")
                .then()
                .statusCode(200)
                .header("Content-Security-Policy", containsString("default-src 'none'"));
        for (String path :
                List.of(
                        "..%2flibraries.properties",
                        "%2e%2e/application.properties", "missing.js")) {
            request().get("/console/" + path).then().statusCode(404);
        }
    }

    @Test
    void malformedRequestsAreRefused() {
        fromPage().body("[").post(SESSION).then().statusCode(400);
    }
}
