package io.ridgeline.testkit;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.testkit.internal.DevService;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Priority;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.spi.CDI;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.util.Optional;
import org.eclipse.microprofile.config.ConfigProvider;

/// Provides the node of the Dev Service as a [TestStore], and its clock as the application's. The
/// extension adds this bean to tests whose Dev Service runs on the test kit.
@Singleton
final class QuarkusTestStore {
    private final Optional<TestStore> store =
            ConfigProvider.getConfig()
                    .getOptionalValue("quarkus.ridgeline.servers", String.class)
                    .flatMap(DevService::find)
                    .map(TestStore::new);

    /// @param wanted the attributes of the test's annotation
    static TestStore of(StoreSettings wanted) {
        if (wanted.nodes() != 1 || !wanted.settings().isEmpty()) {
            throw new IllegalStateException(
                    "with @QuarkusTest, the store is the one node of the Dev Service; remove nodes"
                            + " and settings from @RidgelineTest, and use"
                            + " quarkus.ridgeline.devservices.settings");
        }
        Instance<TestStore> bean = CDI.current().select(TestStore.class);
        if (bean.isUnsatisfied()) {
            throw noDevService();
        }
        return bean.get();
    }

    private static IllegalStateException noDevService() {
        return new IllegalStateException(
                "the Dev Service of Ridgeline does not run on the test kit; for tests, remove"
                        + " quarkus.ridgeline.servers and quarkus.ridgeline.devservices.command,"
                        + " and leave Dev Services enabled");
    }

    @Produces
    @Singleton
    TestStore store(@Any Instance<RidgelineClient> clients) {
        TestStore found = store.orElseThrow(QuarkusTestStore::noDevService);
        clients.forEach(found::attach);
        return found;
    }

    /// Needs no client, since a client may need the clock.
    @Produces
    @Singleton
    @Alternative
    @Priority(0)
    Clock clock() {
        return store.map(TestStore::clock).orElseGet(Clock::systemUTC);
    }

    /// The Dev Service ends the node.
    @PreDestroy
    void close() {
        store.ifPresent(each -> each.client().close());
    }
}
