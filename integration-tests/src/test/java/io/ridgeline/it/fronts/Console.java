package io.ridgeline.it.fronts;

import io.restassured.response.Response;
import io.ridgeline.it.wire.Http;

/// Sends the requests of the console's page.
public record Console(int port) {
    /// Posts a request, whose JSON may have single quotes.
    public Response ask(String request, String json) {
        return new Http(port)
                .with(json)
                .basePath("/console/api")
                .header("X-Ridgeline-Console", "true")
                .post("/" + request);
    }
}
