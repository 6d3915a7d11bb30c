package io.ridgeline.engine.group.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.engine.group.GroupTimings;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.ReplayMarks;
import io.ridgeline.engine.group.Report;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The stored form of groups. Backups and the disks of released versions contain it.
class GroupLogTest {
    private static final long TERM = 7;
    private static final StreamKey STREAM = new StreamKey("k", "s");
    private static final ParkedStream PARKED =
            new ParkedStream(STREAM, ParkedStream.State.PARKED, 3, 40, 8, "no", 5, 0);
    private static final GroupSettings SETTINGS =
            new GroupSettings(
                    GroupSettings.Mode.EXCLUSIVE, ByteBuffer.wrap(new byte[] {1, 2}), 8, 100, 10);

    /// A creation, a member, a parked stream, its skip, its end, and a deletion.
    private static final List<String> GOLDEN =
            List.of(
                    "010001016718640002010208640a010300640001000000000000000000000201670401120100",
                    "010001016722640002010208640a01030065010000000000000005016d01010000000000000005650201670401120100",
                    "010002016704016401000301670d016b017300032808026e6f0a00",
                    "010001016724640002010208640a01030066010000000000000005016d0101000000000000000565012802016704016401000301670b016b017302032808000a66",
                    "0100020167040178010004016704016b0173",
                    "010005016700");

    private static final GroupLeader.Host HOST =
            new GroupLeader.Host() {
                @Override
                public long micros() {
                    return 100;
                }

                @Override
                public void raiseClock(long ordinal) {}

                @Override
                public void send(NodeId to, Directive directive) {}

                @Override
                public void onChanged(Group group) {}
            };

    private final GroupLeader leader = new GroupLeader(TERM, HOST, List.of(), 0);
    private final List<String> written = new ArrayList<>();
    private long now;

    @Test
    void isWrittenInTheReleasedFormat() {
        store();
        Group group = leader.create("g", SETTINGS, 9, ByteBuffer.wrap(new byte[] {3}));
        store();
        report(0, List.of(), List.of());
        report(101, progress(50), List.of(PARKED));
        group.unpark(List.of(PARKED), true);
        store();
        report(102, progress(60), List.of());
        leader.delete(group);
        store();

        assertThat(written).isEqualTo(GOLDEN);
    }

    @Test
    void isReadFromTheReleasedFormat() {
        Group parked = Objects.requireNonNull(load(GOLDEN.subList(0, 3)).get("g"));
        Group skipped = Objects.requireNonNull(load(GOLDEN.subList(0, 5)).get("g"));

        assertThat(parked.parked().all()).isEqualTo(Map.of(STREAM, PARKED));
        assertThat(skipped.assignmentOf(skipped.members().iterator().next()))
                .isEqualTo(
                        new Assignment(
                                SETTINGS,
                                ByteBuffer.wrap(new byte[] {3}),
                                true,
                                -1,
                                List.of(new Assignment.Range(0, 101, false, 60, List.of(40L))),
                                List.of(),
                                ReplayMarks.NONE,
                                Map.of()));
        assertThat(load(GOLDEN)).isEmpty();
    }

    @Test
    void aMembersPositionReplacesTheOriginUntilAReset() {
        store();
        Group group = leader.create("g", SETTINGS, 9, ByteBuffer.wrap(new byte[] {3}));
        store();
        report(0, List.of(), List.of());
        report(101, List.of(new Report.Progress(0, 101, 5, true, false, List.of())), List.of());
        assertThat(Objects.requireNonNull(load(written).get("g")).checkpoints())
                .extracting(Group.Checkpoints::usesOrigin, Group.Checkpoints::lowest)
                .containsExactly(false, 5L);

        group.reset(7, ByteBuffer.wrap(new byte[] {4}));
        store();
        assertThat(Objects.requireNonNull(load(written).get("g")).checkpoints().usesOrigin())
                .isTrue();
    }

    @Test
    void afterALossAllGroupsArePausedAndStoredAnew() {
        GroupLeader next =
                new GroupLeader(
                        TERM,
                        HOST,
                        Stream.of(GOLDEN.get(0), GOLDEN.get(2))
                                .map(HexFormat.of()::parseHex)
                                .map(ByteBuffer::wrap)
                                .toList(),
                        3);
        next.onRecordsLost();
        assertThat(next.isOverwriting()).isTrue();

        ByteBuffer snapshot =
                Objects.requireNonNull(Objects.requireNonNull(next.nextWrite(0)).event());
        assertThat(next.isOverwriting()).isFalse();
        assertThat(GroupLog.firstNeeded(snapshot)).isEqualTo(3);
        Group group =
                new GroupLeader(TERM, HOST, List.of(snapshot), 4).groups().firstEntry().getValue();
        assertThat(group.pauseReason()).contains("damage");
        assertThat(group.parked().all()).isEqualTo(Map.of(STREAM, PARKED));
    }

    @Test
    void refusesALaterFormat() {
        assertThatThrownBy(() -> load(List.of("0200")))
                .hasMessageContaining("format 2, expected 1");
    }

    @Test
    void keepsEachStreamInItsRange() {
        GroupSettings shared =
                new GroupSettings(GroupSettings.Mode.SHARED, ByteBuffer.allocate(0), 1, 1, 1);

        assertThat(
                        Stream.of(
                                        STREAM,
                                        new StreamKey("order-1", "order-1"),
                                        new StreamKey("order-2", "order-2"))
                                .map(shared::rangeOf))
                .containsExactly(42, 12, 31);
    }

    private static Map<String, Group> load(List<String> events) {
        return new GroupLeader(
                        TERM,
                        HOST,
                        events.stream()
                                .map(HexFormat.of()::parseHex)
                                .map(ByteBuffer::wrap)
                                .toList(),
                        events.size())
                .groups();
    }

    private static List<Report.Progress> progress(long after) {
        return List.of(new Report.Progress(0, 101, after, false, false, List.of()));
    }

    private void report(long revision, List<Report.Progress> ranges, List<ParkedStream> parked) {
        leader.onReport(
                new NodeId("n1"),
                new Report(
                        new Report.Session("g", 100, 5, 0, "m"),
                        TERM,
                        now,
                        now,
                        revision,
                        false,
                        Report.Activity.NONE,
                        ranges,
                        parked,
                        Map.of()),
                now);
        store();
    }

    private void store() {
        now += GroupTimings.CHECKPOINT_NANOS;
        for (GroupLeader.Write write; (write = leader.nextWrite(now)) != null; ) {
            ByteBuffer event = write.event();
            if (event != null) {
                byte[] bytes = new byte[event.remaining()];
                event.get(bytes);
                written.add(HexFormat.of().formatHex(bytes));
            }
            leader.onWritten(now);
        }
        leader.flush(now);
    }
}
