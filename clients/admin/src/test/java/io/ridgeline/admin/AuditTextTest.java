package io.ridgeline.admin;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AuditTextTest {
    @Test
    void nestedAndRepeatedFieldsBecomeNamesAndValues() {
        assertThat(
                        AuditText.fields(
                                """
                                group: "mail" definition { mode: GROUP_MODE_BY_EVENT filter { \
                                stream_prefixes: "a } b: " stream_prefixes: "caf\\303\\251 \\"x\\"" } } \
                                start { } partition: 2147483648 force: true\
                                """))
                .containsExactly(
                        entry("group", "mail"),
                        entry("mode", "by event"),
                        entry("stream prefixes", "a } b: , café \"x\""),
                        entry("start", "oldest event"),
                        entry("partition", "system"),
                        entry("force", "yes"));
    }

    @Test
    void repeatedMessagesAreNumbered() {
        assertThat(
                        AuditText.fields(
                                "streams { stream: \"a\" } streams { stream: \"b\" version: 7 }"))
                .containsExactly(
                        entry("streams 1 stream", "a"),
                        entry("streams 2 stream", "b"),
                        entry("streams 2 version", "7"));
    }

    @Test
    void aNumberAtTheLimitOfARecordIsMarkedAsCut() {
        String request = "reason: \"%s\" version: 12".formatted("x".repeat(978));
        assertThat(AuditText.isCut(request)).isTrue();
        assertThat(AuditText.fields(request)).containsEntry("version", "12…");
        assertThat(AuditText.isCut(request.substring(1))).isFalse();
    }

    @Test
    void timesAndIdsHaveTheirUsualForms() {
        assertThat(
                        AuditText.fields(
                                "start { order { commit_micros: 1000000 } } event_id: \"%s\""
                                        .formatted("\\001".repeat(16))))
                .containsExactly(
                        entry("start commit time", "1970-01-01T00:00:01Z"),
                        entry("event id", "01010101-0101-0101-0101-010101010101"));
    }

    @Test
    void aRequestCanBeCutAnywhere() {
        String request = "rule { prefix: \"gr\\303\\274n\" } reason: \"a\\\\b\"";
        for (int length = 0; length <= request.length(); length++) {
            assertThat(AuditText.fields(request.substring(0, length))).hasSizeLessThan(3);
        }
        assertThat(AuditText.fields("prefix: \"gr\\303\\2"))
                .containsExactly(entry("prefix", "gr…"));
    }
}
