package com.example.cart;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

/// The whole application, with a node that the starter runs as a process.
@SpringBootTest(properties = "ridgeline.local.enabled=true")
class ShopTest {
    @Test
    void commandsChangeCartsAndTheProjection(@Autowired WebApplicationContext context) {
        MockMvcTester http = MockMvcTester.from(context);

        assertThat(http.post().uri("/carts/7/items/tea")).hasBodyTextEqualTo("{\"items\":1}");
        assertThat(http.post().uri("/carts/8/items/tea")).hasBodyTextEqualTo("{\"items\":1}");
        assertThat(http.post().uri("/carts/7/checkout")).hasStatusOk();
        assertThat(http.post().uri("/carts/7/checkout")).hasStatus(409);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(http.get().uri("/popular")).hasBodyTextEqualTo("{\"tea\":2}"));
    }
}
