package io.ridgeline.it.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.restassured.RestAssured;
import io.restassured.config.EncoderConfig;
import io.restassured.config.RestAssuredConfig;
import io.restassured.response.Response;
import io.restassured.specification.RequestSpecification;
import io.ridgeline.it.process.Outcome;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Sends requests to the HTTP API of a node. Paths are below `/v1`, and are sent as they are
/// written.
public record Http(int port) {
    /// {@return a request for further settings}
    public RequestSpecification given() {
        return RestAssured.given()
                .baseUri("http://127.0.0.1")
                .port(port)
                .basePath("/v1")
                .urlEncodingEnabled(false)
                .config(
                        RestAssuredConfig.config()
                                .encoderConfig(
                                        EncoderConfig.encoderConfig()
                                                .appendDefaultContentCharsetToContentTypeIfUndefined(
                                                        false)));
    }

    /// {@return a request with a body of JSON, in which single quotes stand for double ones}
    public RequestSpecification with(String json) {
        return given().contentType("application/json")
                .body(json.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
    }

    /// {@return the result of an append that must succeed}
    public JsonNode append(String path, String json) {
        return json(with(json).post(path), 201);
    }

    /// {@return the result of a read that must succeed}
    public JsonNode read(String path) {
        return json(given().get(path), 200);
    }

    /// {@return the streams on all pages of the list}
    ///
    /// @param query such as `limit=5`
    /// @param pageToken that of the first page; empty for the start
    /// @param token that of a user; empty without logins
    public List<JsonNode> streams(String query, String pageToken, String token) {
        List<JsonNode> streams = new ArrayList<>();
        String next = pageToken;
        do {
            RequestSpecification request =
                    token.isEmpty() ? given() : given().header("Authorization", "Bearer " + token);
            String start =
                    next.isEmpty()
                            ? ""
                            : "&pageToken=" + URLEncoder.encode(next, StandardCharsets.UTF_8);
            JsonNode page = json(request.get("/streams?" + query + start), 200);
            page.get("streams").forEach(streams::add);
            next = page.path("nextPageToken").asText("");
        } while (!next.isEmpty());
        return streams;
    }

    /// {@return the types of the events of a read}
    public List<String> types(String path) {
        return types(read(path));
    }

    /// {@return the types of the events in a body}
    public static List<String> types(JsonNode body) {
        return body.get("events").valueStream().map(event -> event.get("type").asText()).toList();
    }

    /// {@return the body of a response that must have a status}
    public static JsonNode json(Response response, int status) {
        String body = new String(response.asByteArray(), StandardCharsets.UTF_8);
        assertThat(response.statusCode()).as(body).isEqualTo(status);
        return Outcome.parse(body);
    }

    /// {@return the detail of a problem that must have a status and a code}
    public static String problem(Response response, int status, String code) {
        JsonNode problem = json(response, status);
        assertThat(response.contentType()).isEqualTo("application/problem+json");
        assertThat(problem.get("status").asInt()).isEqualTo(status);
        assertThat(problem.get("code").asText()).as("%s", problem).isEqualTo(code);
        return problem.get("detail").asText();
    }

    /// {@return a connection with a small receive buffer, on which the head of a request was sent}
    public Socket open(String method, String path, String... headers) throws IOException {
        Socket socket = new Socket();
        socket.setReceiveBufferSize(8 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        String head =
                method
                        + " /v1"
                        + path
                        + " HTTP/1.1\r\nHost: localhost\r\n"
                        + Stream.of(headers)
                                .map(header -> header + "\r\n")
                                .collect(Collectors.joining())
                        + "\r\n";
        socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
        return socket;
    }

    /// {@return the lines that a connection receives, up to and including the first one with a
    /// text}
    public static List<String> linesUntil(Socket socket, String text) throws IOException {
        BufferedReader in =
                new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
        List<String> lines = new ArrayList<>();
        while (lines.isEmpty() || !lines.getLast().contains(text)) {
            String line = in.readLine();
            assertThat(line).as("no '%s' in %s", text, lines).isNotNull();
            lines.add(line);
        }
        return lines;
    }
}
