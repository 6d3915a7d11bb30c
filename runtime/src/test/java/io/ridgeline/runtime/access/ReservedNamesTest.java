package io.ridgeline.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Condition;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The runtime is the first module that sees the names of both the engine and the API.
class ReservedNamesTest {
    @Test
    void clientsKnowTheNamesThatNodesUse() {
        assertThat(SystemNames.isReserved(ReservedNames.PREFIX)).isTrue();
        assertThat(ReservedNames.METADATA_PREFIX + "a").isEqualTo(MetadataStreams.of("a"));
        assertThat(ReservedNames.NOTICE_PREFIX + "a").isEqualTo(NoticeStreams.of("a"));
        assertThat(TimerStreams.subjectOf(ReservedNames.TIMER_PREFIX + "a/b/name"))
                .isEqualTo("a/b");
        assertThat(SnapshotStreams.subjectOf(ReservedNames.SNAPSHOT_PREFIX + "a")).isEqualTo("a");
        assertThat(
                        List.of(
                                ReservedNames.SNAPSHOT_TYPE,
                                ReservedNames.METADATA_TYPE,
                                ReservedNames.NOTICE_TYPE,
                                ReservedNames.SKIPPED_TYPE,
                                ReservedNames.GIVEN_UP_TYPE))
                .containsExactly(
                        SnapshotStreams.TYPE,
                        MetadataStreams.TYPE,
                        NoticeStreams.TYPE,
                        HiddenEvents.PLACEHOLDER_TYPE,
                        Condition.GIVEN_UP_TYPE)
                .allMatch(SystemNames::isSystemEvent);
    }

    @Test
    void aTrimIsASystemEvent() {
        assertThat(SystemNames.isSystemEvent(Trim.TYPE)).isTrue();
        assertThat(SystemNames.isSystemEvent("Paid$")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "order,false,true",
        "a$,false,true",
        "$$order,true,true",
        "$$,true,false",
        "$$$groups,true,false",
        "$groups,true,false",
        "$erased/order,true,false"
    })
    void metadataIsReservedButBelongsToClients(
            String stream, boolean isReserved, boolean isOfClient) {
        assertThat(SystemNames.isReserved(stream)).isEqualTo(isReserved);
        assertThat(SystemNames.isClientStream(stream)).isEqualTo(isOfClient);
    }
}
