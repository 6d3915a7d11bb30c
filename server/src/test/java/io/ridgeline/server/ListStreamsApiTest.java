package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StreamPage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(TestNode.class)
class ListStreamsApiTest {
    private final String prefix = UUID.randomUUID() + "-";
    private RidgelineClient client;

    @BeforeEach
    void connect() {
        client =
                RidgelineClient.builder()
                        .servers("localhost:" + TestNode.port())
                        .timeout(Duration.ofMinutes(1))
                        .build();
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private List<StreamPage> pages(int limit) {
        List<StreamPage> pages = new ArrayList<>(List.of(client.streams(prefix, "", limit)));
        while (!pages.getLast().nextPageToken().isEmpty()) {
            pages.add(client.streams(prefix, pages.getLast().nextPageToken(), limit));
        }
        return pages;
    }

    private static EventData event(int second) {
        return EventData.json("T", "{}").withCreated(Instant.ofEpochSecond(second));
    }

    @Test
    void eachStreamIsListedOnceWhereverPagesEnd() {
        String a = prefix + "a";
        String b = prefix + "b";
        int shared =
                client.append(a).partitionKey("k").event(event(1)).stream(b).event(event(2)).stream(
                                "other" + a)
                        .event(event(3))
                        .send()
                        .partition();
        client.append(a).partitionKey("k").event(event(4)).event(event(5)).stream(b)
                .event(event(6))
                .send();
        int own = client.append(a).partitionKey(a).event(event(7)).send().partition();

        for (int limit : List.of(1, 2, 1_000)) {
            assertThat(pages(limit))
                    .allMatch(page -> page.streams().size() <= limit)
                    .flatMap(StreamPage::streams)
                    .containsExactly(
                            new StreamPage.Summary(a, a, own, 0, 1, Instant.ofEpochSecond(7)),
                            new StreamPage.Summary(a, "k", shared, 2, 3, Instant.ofEpochSecond(5)),
                            new StreamPage.Summary(b, "k", shared, 1, 2, Instant.ofEpochSecond(6)));
        }
    }

    @Test
    void partitionsAreMergedByNameAndTokensOfAScanStillWork() {
        List<String> names = IntStream.range(100, 160).mapToObj(i -> prefix + i).toList();
        // Half of them share a partition, whose names are fetched in several steps.
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i * 7 % names.size());
            client.append(name).partitionKey(i % 2 == 0 ? "k" : name).event(event(i)).send();
        }

        for (int limit : List.of(7, 60)) {
            assertThat(pages(limit))
                    .flatMap(StreamPage::streams)
                    .map(StreamPage.Summary::stream)
                    .isEqualTo(names);
        }

        List<StreamPage.Summary> scanned = new ArrayList<>();
        for (String token = "0:0"; !token.isEmpty(); ) {
            StreamPage page = client.streams(prefix, token, 7);
            scanned.addAll(page.streams());
            token = page.nextPageToken();
        }
        assertThat(scanned)
                .map(StreamPage.Summary::stream)
                .containsExactlyInAnyOrderElementsOf(names);
    }

    @Test
    void invalidTokensAndLimitsAreRefused() {
        assertThatThrownBy(() -> client.streams("", "n6-", 1)).hasMessageContaining("page_token");
        assertThatThrownBy(() -> client.streams("", "-1:0", 1)).hasMessageContaining("page_token");
        assertThatThrownBy(() -> client.streams("", "", -1)).hasMessageContaining("limit");
    }
}
