package io.ridgeline.it.groups;

import static io.ridgeline.it.groups.GroupTesting.PATIENCE;
import static io.ridgeline.it.groups.GroupTesting.QUIET;
import static io.ridgeline.it.groups.GroupTesting.assertFails;
import static io.ridgeline.it.groups.GroupTesting.name;
import static io.ridgeline.it.groups.GroupTesting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.stub.BlockingClientCall;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.client.Appender;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.NotFoundException;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.SegmentFiles;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// Consumer groups on one node, with the Java client and with plain gRPC. Each test has streams and
/// groups of its own.
class GroupsIT {
    private static final Path FOLDER = TestEnvironment.folder(GroupsIT.class, "node");
    private static final Node.Launcher LAUNCHER =
            Node.on(FOLDER.resolve("data"))
                    .with("ridgeline.partitions", "4")
                    .with("ridgeline.groups.history", "1s")
                    .port(FreePorts.tcp());

    private static Node node = LAUNCHER.start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());

    private final List<String> seen = new CopyOnWriteArrayList<>();

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static Position append(String stream) {
        return client.append(stream).event("Happened", "{}").send().position();
    }

    private static void awaitAll(String group) {
        client.group(group).await(Position.START, PATIENCE);
    }

    private GroupMember record(Group group) {
        return group.start(event -> seen.add(name(event)));
    }

    @Test
    void membersThatComeAndGoShareTheStreamsAndRepeatNothing() {
        Map<String, List<Long>> versions = new ConcurrentHashMap<>();
        Set<Integer> workers = ConcurrentHashMap.newKeySet();
        Deque<GroupMember> members = new ArrayDeque<>();
        for (int round = 0; round < 6; round++) {
            int number = round;
            members.add(
                    client.group("sharing")
                            .streamPrefix("share-")
                            .shared()
                            .concurrency(1 + round % 3)
                            .start(event -> {
                                workers.add(number);
                                versions.computeIfAbsent(
                                                event.stream(), _ -> new CopyOnWriteArrayList<>())
                                        .add(event.version());
                            }));
            try (Appender appender = client.appender()) {
                for (int i = 0; i < 2_000; i++) {
                    appender.add(client.append("share-" + i % 100).event("Happened", "{}"));
                }
            }
            if (members.size() == 3) {
                members.remove().close();
            }
        }
        awaitAll("sharing");

        assertThat(workers).hasSizeGreaterThan(2);
        assertThat(versions)
                .hasSize(100)
                .allSatisfy((_, ofStream) ->
                        assertThat(ofStream).isEqualTo(LongStream.range(0, 120).boxed().toList()));
        until(() ->
                client.groups().status("sharing").members().stream()
                        .map(GroupStatus.Member::share)
                        .toList()
                        .equals(List.of(0.5, 0.5)));
        members.forEach(GroupMember::close);
    }

    @Test
    void aStandbyTakesOverAnExclusiveGroupInTheClusterOrder() {
        List<Long> generations = new CopyOnWriteArrayList<>();
        GroupHandler.WithDelivery handler =
                (event, delivery) -> {
                    seen.add(name(event));
                    generations.add(delivery.generation());
                };
        GroupMember first = client.group("standby").streamPrefix("standby-").start(handler);
        try (GroupMember second = client.group("standby").start(handler)) {
            List<String> expected = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                Position write = append("standby-" + i);
                expected.add("standby-" + i + "@0");
                if (i == 20) {
                    client.group("standby").await(write, PATIENCE);
                    assertThat(second.share()).isZero();
                    first.close();
                }
            }
            awaitAll("standby");

            assertThat(seen).isEqualTo(expected);
            assertThat(generations).isSorted();
            assertThat(Set.copyOf(generations)).hasSize(2);
        }
    }

    @Test
    void aGroupWithoutMembersPassesOtherEventsAndHasALag() {
        client.group("absent").type("Rare").create();
        client.group("absent").await(append("absent-1"), PATIENCE);
        Position rare =
                client.append("absent-2").event("Rare", "{}").event("Rare", "{}").send().position();

        until(() -> client.groups().status("absent").lagEvents().equals(OptionalLong.of(2)));
        assertThat(client.groups().status("absent").state())
                .isEqualTo(GroupStatus.State.NO_MEMBERS);
        assertFails(
                ErrorCode.TIMEOUT,
                "has not handled the write",
                () -> client.group("absent").await(rare, Duration.ofMillis(100)));
        client.erasures().erase(Erase.stream("absent-2"));
        client.group("absent").await(rare, PATIENCE);
    }

    @Test
    void aResetReplaysFromAnyKindOfPlace() {
        append("reset-a");
        RecordedEvent second =
                client.get(
                                client.append("reset-b")
                                        .event("Happened", "{}")
                                        .send()
                                        .eventIds()
                                        .getFirst())
                        .orElseThrow();
        Position afterTwo = client.end(Source.all());
        append("reset-c");
        try (GroupMember _ =
                client.group("resetting")
                        .streamPrefix("reset-")
                        .from(GroupStart.END)
                        .start((event, delivery) ->
                                seen.add(name(event) + (delivery.isReplay() ? " again" : "")))) {
            client.group("resetting").await(append("reset-d"), PATIENCE);
            assertThat(
                            client.groups()
                                    .reset("resetting", GroupStart.START, true)
                                    .eventsAfterReset())
                    .hasValue(4);
            assertThat(seen).containsExactly("reset-d@0");

            for (GroupStart start :
                    List.of(
                            GroupStart.after(afterTwo),
                            GroupStart.afterOrdinal(second.ordinal()),
                            GroupStart.at(second.commitTime().orElseThrow().plusNanos(32_000)))) {
                seen.clear();
                client.groups().reset("resetting", start, false);
                awaitAll("resetting");
                assertThat(seen).containsExactly("reset-c@0 again", "reset-d@0 again");
            }

            client.groups().pause("resetting");
            Position paused = append("reset-e");
            assertFails(
                    ErrorCode.GROUP_BLOCKED,
                    "is paused",
                    () -> client.group("resetting").await(paused, PATIENCE));
            client.groups().resume("resetting");
            client.group("resetting").await(paused, PATIENCE);
            assertThat(seen).endsWith("reset-e@0");
        }
    }

    @Test
    void aStoredPositionReplacesTheCheckpoint() {
        List.of("own-a", "own-b", "own-c").forEach(GroupsIT::append);
        long first =
                client.read(Source.stream("own-a")).stream().findFirst().orElseThrow().ordinal();
        for (long position : List.of(first, -1L)) {
            try (GroupMember _ =
                    record(
                            client.group("owning")
                                    .streamPrefix("own-")
                                    .from(GroupStart.END)
                                    .resumeFrom(_ -> OptionalLong.of(position)))) {
                until(() -> seen.size() == (position < 0 ? 5 : 2));
            }
        }

        assertThat(seen).containsExactly("own-b@0", "own-c@0", "own-a@0", "own-b@0", "own-c@0");
    }

    @Test
    void aMemberDoesNotReturnToANewGroupOfTheSameName() {
        append("renewed-a");
        Semaphore mayFinish = new Semaphore(0);
        try (GroupMember member =
                client.group("renewed")
                        .streamPrefix("renewed-")
                        .listener(QUIET)
                        .start(event -> {
                            seen.add(name(event));
                            mayFinish.acquire();
                        })) {
            until(() -> !seen.isEmpty());
            client.groups().delete("renewed", false);
            client.group("renewed").create();
            mayFinish.release(Integer.MAX_VALUE);

            assertThat(member.done())
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withMessageContaining("another one has its name");
        }
    }

    @Test
    void aKeyOrAStreamCanBeTheSource() {
        client.append("source-a").partitionKey("source").event("Happened", "{}").send();
        client.append("source-ab").partitionKey("source").event("Happened", "{}").send();
        client.append("source-a").partitionKey("source-a").event("Happened", "{}").send();
        try (GroupMember _ = record(client.group("of-key").source(Source.key("source")))) {
            awaitAll("of-key");
        }
        try (GroupMember _ =
                record(client.group("of-stream").source(Source.stream("source-a", "source")))) {
            awaitAll("of-stream");
        }

        assertThat(seen).containsExactly("source-a@0", "source-ab@0", "source-a@0");
    }

    @Test
    void mistakesAreRefusedWithTheirCause() {
        GroupMember member =
                record(client.group("strict").streamPrefix("strict-").type("A").type("B").shared());
        assertThat(
                        client.group("strict")
                                .type("B")
                                .type("A")
                                .streamPrefix("strict-")
                                .shared()
                                .create()
                                .isChanged())
                .isFalse();
        assertThat(client.group("strict").attempts(2).create().status().attempts()).isEqualTo(2);

        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "(shared, prefix strict-, type A, type B, not exclusive, all events)",
                () -> record(client.group("strict").exclusive()));
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "needs an exclusive group",
                () -> record(client.group("strict").resumeFrom(_ -> OptionalLong.empty())));
        assertFails(
                ErrorCode.NOT_FOUND,
                "there is no group missing",
                () -> record(client.group("missing").existing()));
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "1 to 100 characters",
                () -> client.group("a b").create());
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "is in the future",
                () ->
                        client.group("late")
                                .from(GroupStart.at(Instant.now().plusSeconds(3_600)))
                                .create());
        assertFails(
                ErrorCode.TOO_LARGE,
                "definition",
                () -> client.group("wide").streamPrefix("x".repeat(20_000)).create());
        assertFails(
                ErrorCode.INVALID_REQUEST,
                "page_token",
                () -> client.groups().parked("strict", "?", 0));
        List<GroupMember> crowd =
                Stream.generate(() -> record(client.group("strict"))).limit(63).toList();
        assertFails(
                ErrorCode.COMMAND_REFUSED,
                "it has 64 members",
                () -> record(client.group("strict")));
        crowd.forEach(GroupMember::close);

        assertThat(Cli.inThisJvm(FOLDER, node.port()).lines("audit", "--limit", "1000"))
                .anyMatch(record ->
                        record.toString().contains("strict-")
                                && record.toString().contains("CreateGroup"));
        GroupMember positioned =
                record(
                        client.group("passing")
                                .streamPrefix("passing-")
                                .resumeFrom(_ -> OptionalLong.empty()));
        client.group("passing").parkedMax(2).create();
        assertThat(positioned.done())
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .withMessageContaining("stops at a failed event");

        client.groups().delete("strict", false);
        assertThat(member.done())
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(NotFoundException.class);
        assertThat(client.groups().list()).extracting(GroupStatus::name).doesNotContain("strict");
    }

    /// The handler takes longer than the silent member, which shows that only silence counts (G4).
    @Test
    void aSilentMemberIsReplacedAndASlowOneIsNot() throws Exception {
        append("silent-a");
        Semaphore mayFinish = new Semaphore(0);
        client.group("silent").streamPrefix("silent-").create();
        try (GroupMember _ =
                client.group("slow").streamPrefix("silent-").start(_ -> mayFinish.acquire())) {
            var silent = ConsumerGroupsGrpc.newBlockingV2Stub(node.channel()).consume();
            silent.write(
                    ConsumeRequest.newBuilder()
                            .setJoin(ConsumeRequest.Join.newBuilder().setGroup("silent"))
                            .build());
            ConsumeResponse.Batch batch = nextBatch(silent);
            long slowGeneration = client.groups().status("slow").members().getFirst().generation();

            AtomicLong generation = new AtomicLong();
            try (GroupMember _ =
                    client.group("silent")
                            .start((_, delivery) -> generation.set(delivery.generation()))) {
                awaitAll("silent");
            }
            assertThat(generation.get()).isGreaterThan(batch.getGeneration());
            assertThatThrownBy(() -> nextBatch(silent))
                    .hasMessageContaining("ABORTED")
                    .hasMessageContaining("no heartbeat");

            var returned = ConsumerGroupsGrpc.newBlockingV2Stub(node.channel()).consume();
            returned.write(
                    ConsumeRequest.newBuilder()
                            .setJoin(ConsumeRequest.Join.newBuilder().setGroup("silent"))
                            .build());
            append("silent-b");
            assertThat(nextBatch(returned).getId()).isEqualTo(batch.getId());
            returned.write(
                    ConsumeRequest.newBuilder()
                            .setAck(
                                    ConsumeRequest.Ack.newBuilder()
                                            .setBatch(batch.getId())
                                            .setGeneration(batch.getGeneration())
                                            .setHandled(1))
                            .build());
            assertThatThrownBy(() -> nextBatch(returned))
                    .hasMessageContaining("earlier generation");

            GroupStatus slow = client.groups().status("slow");
            assertThat(slow.members())
                    .singleElement()
                    .extracting(GroupStatus.Member::generation, GroupStatus.Member::eventsInFlight)
                    .containsExactly(slowGeneration, 1);
            assertThat(slow.busyFor()).isPositive();
            mayFinish.release(2);
        }
    }

    private static ConsumeResponse.Batch nextBatch(
            BlockingClientCall<ConsumeRequest, ConsumeResponse> call) throws Exception {
        while (true) {
            ConsumeResponse response =
                    Objects.requireNonNull(call.read(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            if (response.hasBatch()) {
                return response.getBatch();
            }
        }
    }

    @Test
    void groupsSurviveTrimsAndACrashAndStayHiddenFromReaders() throws IOException {
        try (GroupMember _ =
                client.group("crash")
                        .streamPrefix("crash-")
                        .shared()
                        .attempts(1)
                        .listener(QUIET)
                        .start(event -> {
                            if (event.stream().equals("crash-bad")) {
                                throw new IllegalStateException("bad");
                            }
                            seen.add(name(event));
                        })) {
            append("crash-bad");
            client.group("crash").await(append("crash-a"), PATIENCE);
            // Each change stores the large filter again, which soon causes a snapshot, and then a
            // trim.
            client.group("large").streamPrefix("x".repeat(15_000)).create();
            long trims = storedTrims();
            until(() -> {
                client.groups().pause("large");
                client.groups().resume("large");
                return storedTrims() > trims;
            });
            node.kill();
            node = LAUNCHER.start();
            client.group("crash").await(append("crash-a"), PATIENCE);
        }

        assertThat(seen).containsExactly("crash-a@0", "crash-a@1");
        assertThat(client.groups().parked("crash", "", 0).streams())
                .extracting(ParkedStream::stream)
                .containsExactly("crash-bad");
        assertThat(client.read(Source.all()).stream().map(RecordedEvent::stream))
                .noneMatch(stream -> stream.startsWith("$") && !stream.startsWith("$$wake-"));
        assertThat(client.streams("$", "", 10).streams())
                .allMatch(stream -> stream.stream().startsWith("$$wake-"));
    }

    @Test
    void errorsAreTrimmedOnceNoStreamIsParkedWithThem() throws IOException {
        try (Node own =
                        Node.on(FOLDER.resolve("errors"))
                                .with("ridgeline.partitions", "1")
                                .with("ridgeline.groups.history", "1s")
                                .start();
                RidgelineClient direct = RidgelineClient.connect("127.0.0.1:" + own.port())) {
            direct.append("bad").event("Happened", "{}").send();
            for (String group : List.of("gone", "kept")) {
                try (GroupMember _ =
                        direct.group(group)
                                .attempts(1)
                                .listener(QUIET)
                                .start(_ -> {
                                    throw new IllegalStateException("error of " + group);
                                })) {
                    until(() -> direct.groups().status(group).parkedStreams() == 1);
                }
            }

            direct.groups().delete("gone", false);
            until(() -> SegmentFiles.count(own.data(), "$trim/$groups/errors") > 0);
            assertThat(direct.groups().parked("kept", "", 0).streams())
                    .singleElement()
                    .satisfies(parked -> assertThat(parked.error()).contains("error of kept"));

            long trims = SegmentFiles.count(own.data(), "$trim/$groups/errors");
            direct.groups().delete("kept", false);
            until(() -> SegmentFiles.count(own.data(), "$trim/$groups/errors") > trims);
        }
    }

    @Test
    void aNodeThatStopsStoresTheProgressFirst() {
        try (GroupMember _ = record(client.group("restart").streamPrefix("restart-"))) {
            client.group("restart").await(append("restart-a"), PATIENCE);
            assertThat(node.terminate().exit()).isZero();
            node = LAUNCHER.start();
            client.group("restart").await(append("restart-a"), PATIENCE);
        }

        assertThat(seen).containsExactly("restart-a@0", "restart-a@1");
    }

    @Test
    void aRestoreHasTheGroupAsItWasAtThatTime() {
        Instant between;
        try (GroupMember _ = record(client.group("restored").streamPrefix("restored-"))) {
            client.group("restored").await(append("restored-a"), PATIENCE);
        }
        until(() -> client.groups().status("restored").memberCount() == 0);
        between =
                client.get(
                                client.append("restored-b")
                                        .event("Happened", "{}")
                                        .send()
                                        .eventIds()
                                        .getFirst())
                        .orElseThrow()
                        .commitTime()
                        .orElseThrow();
        try (GroupMember _ = record(client.group("restored"))) {
            client.group("restored").await(append("restored-c"), PATIENCE);
        }
        String backups = FOLDER.resolve("backups").toString();
        Cli.inThisJvm(FOLDER, node.port()).lines("backup", "create", backups);

        seen.clear();
        try (Node restored =
                        Node.on(FOLDER.resolve("restored"))
                                .with("ridgeline.partitions", "4")
                                .start();
                RidgelineClient other = RidgelineClient.connect("127.0.0.1:" + restored.port())) {
            assertThat(other.groups().list()).isEmpty();
            Cli.inThisJvm(FOLDER, restored.port())
                    .lines("restore", backups, "--to-time", between.toString());
            try (GroupMember _ = record(other.group("restored").existing())) {
                other.group("restored")
                        .await(
                                other.append("restored-d")
                                        .event("Happened", "{}")
                                        .send()
                                        .position(),
                                PATIENCE);
            }
        }
        assertThat(seen).containsExactly("restored-b@0", "restored-d@0");
    }

    private static long storedTrims() throws IOException {
        return SegmentFiles.count(node.data(), "$trim/$groups");
    }

    @Test
    void aTransactionThatBeginsWithMetadataWakesItsGroup() {
        try (GroupMember _ = record(client.group("waking").streamPrefix("wake-"))) {
            for (int i = 0; i < 5; i++) {
                String stream = "wake-" + i;
                client.append("$$" + stream).partitionKey(stream).event("$metadata", "{}").stream(
                                stream)
                        .event("Happened", "{}")
                        .send();
                until(() -> seen.contains(stream + "@0"));
            }
        }
    }
}
