package io.ridgeline.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.GetStatusResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class NodeReleasesTest {
    @Test
    void eachNodeOfAMixedClusterHasTheReleaseThatItReports() {
        GetStatusResponse upgraded =
                GetStatusResponse.newBuilder()
                        .setNode("n1")
                        .setVersion("0.4.0")
                        .setCommit("1a2b3c4d")
                        .build();
        GetStatusResponse older =
                GetStatusResponse.newBuilder().setNode("n2").setVersion("0.1.0-SNAPSHOT").build();

        ClusterHealth health = new ClusterHealth(List.of(upgraded, older), List.of());

        assertThat(health.version("n1")).contains("0.4.0");
        assertThat(health.commit("n1")).contains("1a2b3c4d");
        assertThat(health.version("n2")).contains("0.1.0-SNAPSHOT");
        assertThat(health.commit("n2")).isEmpty();
        assertThat(health.version("n3")).isEmpty();
        assertThat(health.commit("n3")).isEmpty();
    }
}
