package com.example.library;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.junit.jupiter.api.Test;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.beans.factory.annotation.Qualifier;
import static org.assertj.core.api.Assertions.assertThat;
import static java.util.Objects.requireNonNull;

import org.springframework.boot.health.contributor.Status;

@SpringBootTest(properties = "ridgeline.local.enabled=true")
@DirtiesContext
class LibraryIT {
@Test void aBookHasOneBorrowerAtATime(@Autowired Loans loans) {
assertThat(loans.lend("emma", "alice")).isTrue();
assertThat(loans.lend("emma", "bob")).isFalse();
assertThat(loans.takeBack("emma", "bob")).isFalse();
assertThat(loans.takeBack("emma", "alice")).isTrue();
assertThat(loans.lend("emma", "bob")).isTrue();
}

@Test void theStoreIsHealthy(@Autowired @Qualifier("ridgelineHealthIndicator") HealthIndicator indicator) {
assertThat(requireNonNull(indicator.health()).getStatus()).isEqualTo(Status.UP);
}
}
