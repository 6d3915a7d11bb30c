package io.ridgeline.engine.group;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GroupCodecFuzzTest {
    private static final StreamKey STREAM = new StreamKey("k", "s");
    private static final List<ParkedStream> PARKED =
            List.of(new ParkedStream(STREAM, ParkedStream.State.PARKED, 1, 2, 3, "failed", 4, 5));
    private static final Map<Integer, Attempts> ATTEMPTS =
            Map.of(1, new Attempts(List.of(new Attempts.Failure(STREAM, 7, 2)), 9, 1, 10));

    @Test
    void aReportIsDecodedOrRefused() {
        Report report =
                new Report(
                        new Report.Session("g", 100, 5, 0, "m"),
                        1,
                        2,
                        3,
                        4,
                        false,
                        new Report.Activity(
                                5,
                                6,
                                7,
                                8,
                                new Report.Load(false, List.of(3, 127)),
                                ByteBuffer.allocate(3)),
                        List.of(new Report.Progress(1, 2, 3, true, false, List.of(4L, 5L))),
                        PARKED,
                        ATTEMPTS);
        CodecFuzzer.run(List.of(report), GroupCodec::write, GroupCodec::report);
    }

    @Test
    void aDirectiveIsDecodedOrRefused() {
        Assignment assignment =
                new Assignment(
                        new GroupSettings(
                                GroupSettings.Mode.BY_EVENT, ByteBuffer.allocate(3), 5, 100, 10),
                        ByteBuffer.allocate(2),
                        true,
                        9,
                        List.of(new Assignment.Range(1, 2, false, 3, List.of(4L))),
                        PARKED,
                        new ReplayMarks(List.of(1L), Map.of(STREAM, 2L), Set.of(3L)),
                        ATTEMPTS);
        List<Directive> directives =
                List.of(
                        new Directive.NewTerm(1, 2),
                        new Directive.Removed(1, true),
                        new Directive.Lease(1, 2, 3, 4, 5, assignment));
        CodecFuzzer.run(directives, GroupCodec::write, GroupCodec::directive);
    }
}
