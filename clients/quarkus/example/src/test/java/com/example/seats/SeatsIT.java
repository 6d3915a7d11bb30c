package com.example.seats;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

@QuarkusTest
class SeatsIT {
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @TestHTTPResource @Nullable URI root;

    @Test
    void aGuestGetsAllSeatsOrNone() throws Exception {
        assertThat(send("PUT", "/shows/hamlet/seats/a1,a2", "alice").statusCode()).isEqualTo(204);
        assertThat(send("PUT", "/shows/hamlet/seats/a2,a3", "bob").body())
                .isEqualTo("seat-a2 is taken\n");
        assertThat(send("GET", "/shows/hamlet/seats", "").body())
                .isEqualTo("seat-a1 alice\nseat-a2 alice\n");
    }

    @Test
    void eachReservedSeatGetsATicket() throws Exception {
        send("PUT", "/shows/faust/seats/b1,b2", "carol");
        assertThat(send("GET", "/shows/faust/seats/tickets", "").body())
                .isEqualTo("ticket-seat-b1 carol\nticket-seat-b2 carol\n");
    }

    @Test
    void theWaitlistUsesRecordsAndShowsInTheMetrics() throws Exception {
        send("POST", "/shows/tempest/waitlist", "erin");
        assertThat(send("POST", "/shows/tempest/waitlist", "frank").body())
                .isEqualTo("place 2, greeted [erin, frank]\n");
        assertThat(send("GET", "/q/metrics", "").body())
                .contains(
                        "ridgeline_client_appends_seconds_count{outcome=\"OK\"}",
                        "ridgeline_client_delay_seconds_count{kind=\"group\",name=\"greetings\"}");
    }

    @Test
    void aProcessCountsTheGuestsOfAWaitlist() throws Exception {
        send("POST", "/shows/othello/waitlist", "erin");
        assertThat(send("GET", "/shows/othello/extra-date", "").body()).isEqualTo("not needed\n");
        send("POST", "/shows/othello/waitlist", "erin");
        assertThat(send("GET", "/shows/othello/extra-date", "").body()).isEqualTo("needed\n");
    }

    @Test
    void readinessIncludesTheStoreAndTheGroups() throws Exception {
        // The member has joined once it has handled an event.
        send("PUT", "/shows/lear/seats/c1", "dave");
        send("GET", "/shows/lear/seats/tickets", "");
        HttpResponse<String> health = send("GET", "/q/health/ready", "");
        assertThat(health.statusCode()).isEqualTo(200);
        assertThat(health.body()).contains("\"Ridgeline\"", "\"group.tickets\"", "connected");
    }

    private HttpResponse<String> send(String method, String path, String body) throws Exception {
        return http.send(
                HttpRequest.newBuilder(requireNonNull(root).resolve(path))
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
