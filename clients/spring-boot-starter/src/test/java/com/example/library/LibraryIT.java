package com.example.library;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(properties = "ridgeline.local.enabled=true")
@DirtiesContext
@Tag("ci")
class LibraryIT {
    @Test
    void aBookHasOneBorrowerAtATime(@Autowired Loans loans) {
        assertThat(loans.lend("emma", "alice")).isTrue();
        assertThat(loans.lend("emma", "bob")).isFalse();
        assertThat(loans.takeBack("emma", "bob")).isFalse();
        assertThat(loans.takeBack("emma", "alice")).isTrue();
        assertThat(loans.lend("emma", "bob")).isTrue();
    }

    @Test
    void theStoreIsHealthy(
            @Autowired @Qualifier("ridgelineHealthIndicator") HealthIndicator indicator) {
        assertThat(requireNonNull(indicator.health()).getStatus()).isEqualTo(Status.UP);
    }
}
