package io.ridgeline.kurrentdb.event;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Descriptors.Descriptor;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.BatchAppendReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.DeleteReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.TombstoneReq;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.StreamCondition;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExpectedRevisionTest {
    @ParameterizedTest
    @CsvSource({"-2,ANY", "-1,EMPTY", "-4,NOT_EMPTY", "0,EXACT_VERSION"})
    void deletedEventsDoNotCountInAConditionOnExistence(
            long value, StreamCondition.ExpectCase kind) {
        assertThat(
                        new ExpectedRevision(value)
                                .toCondition(new StreamName("a"))
                                .getStream()
                                .getExpectCase())
                .isEqualTo(kind);
    }

    @ParameterizedTest
    @CsvSource({
        "-1,0,0,true",
        "-1,3,3,true",
        "-1,2,3,false",
        "-4,0,0,false",
        "-4,3,3,false",
        "-4,2,3,true",
        "-2,0,0,true",
        "-2,0,3,true",
        "2,3,3,true",
        "1,0,3,false",
        "0,0,0,false"
    })
    void theBoundsOfAStreamDecide(long value, long first, long next, boolean holds) {
        GetBoundsResponse bounds =
                GetBoundsResponse.newBuilder().setFirstVersion(first).setNextVersion(next).build();

        assertThat(new ExpectedRevision(value).holdsFor(bounds)).isEqualTo(holds);
    }

    @ParameterizedTest
    @ValueSource(longs = {-3, -5, Long.MIN_VALUE})
    void otherNegativeNumbersAreRefused(long value) {
        assertThatThrownBy(() -> new ExpectedRevision(value)).isInstanceOf(RefusedException.class);
    }

    @Test
    void allRequestsNumberTheirFieldsAlike() {
        for (Descriptor options :
                List.of(
                        AppendReq.Options.getDescriptor(),
                        BatchAppendReq.Options.getDescriptor(),
                        DeleteReq.Options.getDescriptor(),
                        TombstoneReq.Options.getDescriptor())) {
            assertThat(
                            options.getOneofs().getFirst().getFields().stream()
                                    .map(field -> ExpectedRevision.ofField(field.getNumber(), 7)))
                    .containsExactly(
                            new ExpectedRevision(7),
                            ExpectedRevision.NO_STREAM,
                            ExpectedRevision.ANY,
                            ExpectedRevision.STREAM_EXISTS);
        }
        assertThatThrownBy(() -> ExpectedRevision.ofField(0, 0)).hasMessageContaining("is missing");
    }
}
