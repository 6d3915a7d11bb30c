package io.ridgeline.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ReadyNodeTest {
    private static final String SINGLE =
            "{\"ready\":true,\"node\":\"n1\",\"port\":41,\"managementPort\":42}";
    private static final String FIRST =
            "{\"node\":\"n1\",\"pid\":7,\"port\":41,\"managementPort\":42,\"clusterPort\":43}";
    private static final String SECOND =
            "{\"node\":\"n2\",\"pid\":8,\"port\":51,\"managementPort\":52,\"clusterPort\":53}";

    @Test
    void aSingleNodeIsReadyOnceItsLineIsComplete() {
        assertThat(ReadyNode.parse(SINGLE)).isEmpty();
        assertThat(ReadyNode.parse(SINGLE + "\n"))
                .containsExactly(new ReadyNode("n1", 41, 42, SINGLE));
    }

    @Test
    void aClusterHasTheNodesBeforeItsReadyLine() {
        String started = FIRST + "\n" + SECOND + "\n";
        String restarted = FIRST + "\n";

        assertThat(ReadyNode.parse(started)).isEmpty();
        assertThat(ReadyNode.parse(started + "{\"ready\":true}\n" + restarted))
                .containsExactly(
                        new ReadyNode("n1", 41, 42, FIRST), new ReadyNode("n2", 51, 52, SECOND));
    }
}
