package io.ridgeline.engine.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupCodecTest {
    @ParameterizedTest
    @CsvSource({
        "false, 0, false",
        "false, 3, false",
        "true, 0, false",
        "true, 3, false",
        "false, 0, true",
        "true, 3, true"
    })
    void allOptionalEndsOfAReportAreDecoded(
            boolean hasAttempts, int profileBytes, boolean hasLoad) {
        Report.Load load = hasLoad ? new Report.Load(false, List.of(3, 127)) : Report.Load.NONE;
        Report report =
                new Report(
                        new Report.Session("g", 100, 5, 0, "m"),
                        1,
                        2,
                        3,
                        4,
                        false,
                        new Report.Activity(5, 6, 7, 8, load, ByteBuffer.allocate(profileBytes)),
                        List.of(),
                        null,
                        hasAttempts ? Map.of(1, new Attempts(List.of(), 9, 1, 10)) : Map.of());
        ByteWriter out = new ByteWriter(64);
        GroupCodec.write(report, out);

        assertThat(GroupCodec.report(new ByteReader(out.finish()))).isEqualTo(report);
    }
}
