package com.example.seats;

import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.QuarkusTestProfile;
import io.quarkus.test.junit.TestProfile;
import io.ridgeline.adapter.local.LocalRidgeline;
import java.util.Map;
import org.junit.jupiter.api.Tag;

/// The same tests with a Dev Service that runs the `ridgeline` command.
@QuarkusTest
@TestProfile(SeatsOnAProcessIT.WithCommand.class)
@Tag("ci")
@Tag("slow")
class SeatsOnAProcessIT extends SeatsIT {
    public static class WithCommand implements QuarkusTestProfile {
        @Override
        public Map<String, String> getConfigOverrides() {
            return Map.of(
                    "quarkus.ridgeline.devservices.command",
                    LocalRidgeline.findCommand().toString());
        }
    }
}
