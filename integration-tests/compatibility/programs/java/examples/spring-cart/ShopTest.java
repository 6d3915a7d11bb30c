package com.example.cart;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Erase;
import io.ridgeline.client.typed.EventContract;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.testkit.RidgelineTest;
import io.ridgeline.testkit.TestStore;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.context.WebApplicationContext;

/// The whole application on a real node. Each test begins with an empty store, and empty tables.
@SpringBootTest
@RidgelineTest
class ShopTest {
    private final MockMvcTester http;

    ShopTest(@Autowired WebApplicationContext context) {
        http = MockMvcTester.from(context);
    }

    @Test
    void commandsChangeCartsAndTheProjection() {
        assertThat(http.post().uri("/carts/7/items/tea")).hasBodyTextEqualTo("{\"items\":1}");
        assertThat(http.post().uri("/carts/8/items/tea")).hasBodyTextEqualTo("{\"items\":1}");
        assertThat(http.post().uri("/carts/7/checkout")).hasStatusOk();
        assertThat(http.post().uri("/carts/7/checkout")).hasStatus(409);

        assertThat(http.get().uri("/popular")).hasBodyTextEqualTo("[{\"tea\":2}]");
    }

    @Test
    void anErasureReachesTheProjection(TestStore store) {
        assertThat(http.post().uri("/carts/7/items/tea")).hasStatusOk();
        assertThat(http.post().uri("/carts/8/items/jam")).hasStatusOk();

        store.client().erasures().erase(Erase.stream("cart-7"));
        store.awaitIdle();

        assertThat(http.get().uri("/popular")).hasBodyTextEqualTo("[{\"jam\":1}]");
    }

    @Test
    void storedEventsStayReadable(@Autowired TypedClient typed) {
        EventContract.of(typed.events(Shop.Event.class)).verify(Path.of("src/test/resources/cart-events.json"));
    }

    @Test
    void aCartSurvivesACrashOfTheNode(TestStore store) {
        assertThat(http.post().uri("/carts/8/items/jam")).hasBodyTextEqualTo("{\"items\":1}");

        store.restart(1);

        assertThat(http.post().uri("/carts/8/items/jam")).hasBodyTextEqualTo("{\"items\":2}");
    }
}
