package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The spans of time before the latest starts of a node, in which its data knows no start. A peer
/// that remembers one within them shows that the data is an older copy (H20). Several are kept,
/// since a run may end before it has met that peer.
///
/// The stored form is a varint count, and two u64 for each gap.
public record StartGaps(List<Gap> gaps) {
    static final String NAME = "start-gaps";
    static final StartGaps NONE = new StartGaps(List.of());
    private static final int GAPS_MAX = 64;

    /// Both ends are exclusive.
    public record Gap(long highestKnown, long nextStart) {}

    /// {@return whether a start time is in one of the gaps}
    public boolean contain(long startedAt) {
        return gaps.stream()
                .anyMatch(gap -> gap.highestKnown < startedAt && startedAt < gap.nextStart);
    }

    StartGaps with(Gap gap) {
        List<Gap> more = new ArrayList<>(gaps.subList(gaps.size() < GAPS_MAX ? 0 : 1, gaps.size()));
        more.add(gap);
        return new StartGaps(List.copyOf(more));
    }

    ByteBuffer encode() {
        ByteWriter out = new ByteWriter(256);
        out.varint(gaps.size());
        for (Gap gap : gaps) {
            out.u64(gap.highestKnown);
            out.u64(gap.nextStart);
        }
        return out.finish();
    }

    static StartGaps decode(ByteBuffer bytes) {
        ByteReader in = new ByteReader(bytes);
        List<Gap> gaps = new ArrayList<>();
        for (int left = in.count(2 * Long.BYTES); left > 0; left--) {
            gaps.add(new Gap(in.u64(), in.u64()));
        }
        return new StartGaps(List.copyOf(gaps));
    }
}
