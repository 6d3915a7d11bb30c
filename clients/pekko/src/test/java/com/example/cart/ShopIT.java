package com.example.cart;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ridgeline.adapter.testing.TestCluster;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/// The example moves from Pekko's own journal to Ridgeline by configuration alone.
class ShopIT {
    private static final Cart.State ORDER = new Cart.State(Map.of("tea", 7, "milk", 2), true);

    private final String id = UUID.randomUUID().toString();

    @Test
    void runsOnPekkosOwnJournal() {
        fillAndCheckOut(ConfigFactory.load("shop"));
    }

    @Test
    void runsOnRidgelineAndSurvivesARestart() {
        Config config =
                ConfigFactory.parseMap(
                                Map.of("ridgeline.client.servers", TestCluster.ofSize(1).servers()))
                        .withFallback(ConfigFactory.load("shop-ridgeline"));
        fillAndCheckOut(config);
        try (Shop shop = new Shop(config)) {
            assertThat(shop.add(shop.open(id), "sugar", 1)).isEqualTo(ORDER);
        }
    }

    private void fillAndCheckOut(Config config) {
        try (Shop shop = new Shop(config)) {
            var cart = shop.open(id);
            for (int i = 0; i < 7; i++) {
                shop.add(cart, "tea", 1);
            }
            var recovered = shop.open(id);
            shop.add(recovered, "milk", 2);
            assertThat(shop.checkOut(recovered, "alice")).isEqualTo(ORDER);
            assertThat(shop.add(recovered, "sugar", 1)).isEqualTo(ORDER);
        }
    }
}
