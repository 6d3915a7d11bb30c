package io.ridgeline.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.adapter.local.LocalRidgeline;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.testkit.RidgelineTest;
import io.ridgeline.testkit.TestStore;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/// The test kit under a cached application context.
@SpringBootTest(properties = {"ridgeline.servers=production:1", "ridgeline.local.enabled=true"})
@RidgelineTest
class TestKitIT {
    private static final Set<Counters> INSTANCES = new HashSet<>();

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {
        @Bean
        @Primary
        Clock clock() {
            return Clock.systemUTC();
        }

        @Bean
        Counters counters(RidgelineClient client, Clock clock) {
            return new Counters(client, clock);
        }
    }

    /// Has a cache and a member.
    static class Counters {
        private final RidgelineClient client;
        private final Clock clock;
        private final Aggregates<Integer> counts;

        Counters(RidgelineClient client, Clock clock) {
            this.client = client;
            this.clock = clock;
            counts = client.aggregates(0, (Integer sum, RecordedEvent event) -> sum + 1).build();
        }

        int count() {
            return counts.execute("counter", sum -> List.of(EventData.json("Counted", "{}")))
                    .aggregate()
                    .state();
        }

        @ConsumerGroup(name = "echo", types = "Counted")
        void echo(RecordedEvent event) {
            client.append("echo").event("Echoed", "{}").send();
        }
    }

    private static void countOnce(Counters counters, TestStore store) {
        assertThat(counters.count()).isOne();
        store.awaitIdle();
        assertThat(store.client().read(Source.all()).ordered().stream())
                .extracting(RecordedEvent::type)
                .containsExactly("Counted", "Echoed");
        INSTANCES.add(counters);
        assertThat(INSTANCES).as("the context is cached").hasSize(1);
    }

    @RepeatedTest(3)
    void cachesAndMembersStartAfresh(@Autowired Counters counters, TestStore store) {
        countOnce(counters, store);
    }

    @Test
    void theApplicationGetsTheStoreAndItsClock(
            @Autowired ApplicationContext context,
            @Autowired Counters counters,
            @Autowired TestStore bean,
            TestStore store) {
        store.advance(Duration.ofDays(2));
        counters.count();

        Instant tomorrow = Instant.now().plus(Duration.ofDays(1));
        assertThat(counters.clock.instant()).isAfter(tomorrow);
        assertThat(store.client().read(Source.stream("counter")).first().orElseThrow().created())
                .isAfter(tomorrow);
        assertThat(bean).isSameAs(store);
        assertThat(context.getBeansOfType(LocalRidgeline.class)).isEmpty();
    }

    @Nested
    @RidgelineTest(settings = "ridgeline.partitions=2")
    class OtherSettings {
        @Test
        void getAContextAndAStoreOfTheirOwn(@Autowired RidgelineClient client, TestStore store) {
            client.append("a").event("A", "{}").send();

            assertThat(client.lineage().partitions()).hasSize(2);
            assertThat(store.client().read(Source.all()).stream()).hasSize(1);
        }
    }

    @Nested
    class AnotherClass {
        private final Counters counters;
        private final TestStore store;

        @Autowired
        AnotherClass(Counters counters, TestStore store) {
            this.counters = counters;
            this.store = store;
        }

        @Test
        void sharesTheContextButNoEvents() {
            countOnce(counters, store);
        }
    }
}
