package com.example.seats;

import io.quarkus.test.junit.QuarkusIntegrationTest;
import org.junit.jupiter.api.Tag;

/// The same tests against the native executable, with `-Dnative-example`.
@QuarkusIntegrationTest
@Tag("native")
class NativeSeatsIT extends SeatsIT {}
