package io.ridgeline.simulation.scenario;

import io.ridgeline.simulation.group.ByEventScripts;
import io.ridgeline.simulation.group.GroupScripts;
import io.ridgeline.simulation.group.RangeScripts;
import java.util.List;
import java.util.function.Consumer;

/// Schedules for the rules G of consumer groups. They bring a cluster of their own, without
/// replication.
final class GroupScenarios {
    private GroupScenarios() {}

    static List<Scenario> all() {
        return List.of(
                scenario(
                        "G1: a member loses the leader",
                        GroupScripts::isolateMember,
                        "GROUP_BATCH_NEEDS_LEASE"),
                scenario(
                        "G1: a new leader does not hear of a member",
                        GroupScripts::deposeLeader,
                        "GROUP_LEADER_AWAITS_LEASES"),
                scenario(
                        "G1, G2: a slow member dies",
                        GroupScripts::killSlowMember,
                        "GROUP_STREAM_IN_ONE_BATCH",
                        "GROUP_CHECKPOINT_BEHIND_QUEUE"),
                scenario(
                        "G2: a reset during a batch",
                        GroupScripts::resetDuringBatch,
                        "GROUP_RESET_VOIDS_PROGRESS"),
                scenario(
                        "G3: an answer of another generation",
                        GroupScripts::answerInOtherGeneration,
                        "GROUP_ANSWER_NAMES_GENERATION"),
                scenario(
                        "G3: a group is created again",
                        GroupScripts::createAgain,
                        "GROUP_GENERATION_FOLLOWS_TIME"),
                scenario(
                        "G3, G4: a frozen member returns",
                        GroupScripts::freezeMember,
                        "GROUP_SILENCE_ENDS_MEMBER"),
                scenario("G4: an event takes ten minutes", GroupScripts::handleSlowly),
                scenario("G5: members come and go", GroupScripts::handOverGracefully),
                scenario(
                        "G5: a member leaves during a back-off",
                        GroupScripts::handOverBehindFailedEvent,
                        "GROUP_HANDOVER_LISTS_HANDLED"),
                scenario(
                        "G5: a member joins beside a stuck batch",
                        GroupScripts::joinBesideStuckBatch,
                        "GROUP_RELEASE_AFTER_DRAIN"),
                scenario(
                        "G6, G9: a long stream is parked and retried",
                        GroupScripts::parkLongStream,
                        "GROUP_PARKED_STREAM_WAITS",
                        "GROUP_AWAIT_COVERS_RETRIES"),
                scenario(
                        "G6: a stream waits long for its next attempt",
                        GroupScripts::retryWithoutEnd,
                        "GROUP_SETS_WAITING_STREAM_ASIDE"),
                scenario(
                        "G6: the event of a waiting stream is erased",
                        GroupScripts::eraseWaitingEvent,
                        "GROUP_REMOVAL_ENDS_PAUSE"),
                scenario("G6: an exclusive group stops", GroupScripts::failInExclusiveGroup),
                scenario(
                        "G7: skips at a member with a position",
                        GroupScripts::skipWithPosition,
                        "GROUP_SKIPS_ARE_STORED"),
                scenario(
                        "G7: a retry at a member with a position", GroupScripts::retryWithPosition),
                scenario(
                        "G7: all streams fail",
                        GroupScripts::reachParkedLimit,
                        "GROUP_PARKED_ARE_LIMITED"),
                scenario(
                        "G8: a filter matches nothing",
                        GroupScripts::matchNothing,
                        "GROUP_PASSES_OTHER_EVENTS"),
                scenario("G8: a parked stream is trimmed", GroupScripts::trimParkedStream),
                scenario(
                        "G10: a group becomes idle",
                        GroupScripts::becomeIdle,
                        "GROUP_IDLE_WRITES_NOTHING"),
                scenario(
                        "G12: each member fails once",
                        GroupScripts::failInShortLivedMembers,
                        "GROUP_KEEPS_ATTEMPTS"),
                scenario(
                        "G12: an event kills its members",
                        GroupScripts::killMembersWithAnEvent,
                        "GROUP_ISOLATES_SUSPECTS"),
                scenario(
                        "G13: a reset with a parked stream",
                        GroupScripts::resetWithParkedStream,
                        "GROUP_REPLAYS_BY_STREAM"),
                scenario(
                        "G14: an erasure between two attempts",
                        scripts -> scripts.eraseFailingEvent(1),
                        "GROUP_DROPS_ERASED"),
                scenario(
                        "G14: a removal behind the event in flight",
                        GroupScripts::removeQueuedEvent,
                        "GROUP_WATCHES_REMOVALS"),
                scenario(
                        "G14: an erasure during the last attempt",
                        scripts -> scripts.eraseFailingEvent(3),
                        "GROUP_KEEPS_NO_ERASED_ERROR"),
                byEvent(
                        "G15: eight members share a stream",
                        ByEventScripts::spreadOneStream,
                        "QUEUE_SPREADS_STREAMS"),
                byEvent(
                        "G15: events fail within a stream",
                        ByEventScripts::parkInOneStream,
                        "QUEUE_DELAYS_ONE_EVENT",
                        "QUEUE_AWAIT_COVERS_RETRIES"),
                byEvent(
                        "G15: an event is retried at once",
                        ByEventScripts::retryAtOnce,
                        "QUEUE_RETRIES_AT_ONCE"),
                byEvent(
                        "G15: two answers arrive together",
                        ByEventScripts::answerTogether,
                        "QUEUE_SENDS_WITH_EACH_ANSWER"),
                byEvent(
                        "G15: two members share a stream",
                        ByEventScripts::takeTurns,
                        "QUEUE_TAKES_TURNS"),
                byEvent(
                        "G15: the affinity changes",
                        ByEventScripts::changeAffinityWithOpenEvent,
                        "QUEUE_AFFINITY_REWINDS"),
                byEvent(
                        "G17: one member is slow",
                        ByEventScripts::helpSlowMember,
                        "QUEUE_KEEPS_SHIFTED_QUOTAS"),
                byEvent(
                        "G17: a slow member has a large buffer",
                        ByEventScripts::helpSlowMemberWithLargeBuffer,
                        "QUEUE_OFFERS_BUSY_RANGES"),
                byEvent(
                        "G17: one job takes long",
                        ByEventScripts::passLongJob,
                        "QUEUE_OFFERS_DRAINED_RANGES"),
                byEvent(
                        "G17: short bursts, and no idle member",
                        ByEventScripts::keepEvenShares,
                        "QUEUE_AWAITS_OVERLOAD"),
                byEvent(
                        "G17: one member fails",
                        ByEventScripts::spareFailingMember,
                        "QUEUE_SPARES_FAILING_MEMBER"),
                byEvent(
                        "G17: a slow member has more places than memory",
                        ByEventScripts::helpMemberWithFullQueue,
                        "QUEUE_COUNTS_UNREAD"),
                byEvent(
                        "G16: the leader fails after a parking",
                        ByEventScripts::loseLeaderAfterParking,
                        "QUEUE_STORES_BEFORE_CONFIRMING"),
                byEvent(
                        "G16: a member dies behind a parked event",
                        ByEventScripts::handOverAboveCheckpoint,
                        "QUEUE_OMITS_PARKED"),
                byEvent(
                        "G16: thousands of events are retried",
                        ByEventScripts::retryThousands,
                        "QUEUE_REFILLS_RETRIES"),
                byEvent(
                        "G13: a reset with a parked event",
                        ByEventScripts::resetWithParkedEvent,
                        "QUEUE_REPLAYS_BY_EVENT"),
                ranges(
                        "G18: a stream overtakes a failed one",
                        RangeScripts::overtakeFailedStream,
                        "RANGE_MARKS_OVERTAKING",
                        "RANGE_WAITS_FOR_PARKED"),
                ranges(
                        "G18: the database is emptied",
                        RangeScripts::emptyDatabase,
                        "RANGE_UNPARKS_LACKING",
                        "RANGE_REPEATS_HANDLED"),
                ranges(
                        "G7, G18: a skip without a member",
                        RangeScripts::skipWithoutMember,
                        "RANGE_KEEPS_SKIPS"),
                ranges(
                        "G18: events arrive during a catch-up",
                        RangeScripts::catchUpSlowly,
                        "RANGE_RENEWS_GOAL"),
                ranges(
                        "G19: an event is trimmed in the queue",
                        RangeScripts::trimQueuedEvent,
                        "GROUP_REPORTS_TRIMMED"),
                ranges(
                        "G20: a reader advances a group that is in use",
                        RangeScripts::advanceBesideMembers,
                        "GROUP_ADVANCES_WITHOUT_MEMBERS",
                        "GROUP_ADVANCES_WITHOUT_PARKED"));
    }

    private static Scenario ranges(String name, Consumer<RangeScripts> script, String... rules) {
        return scenario(name, () -> script.accept(new RangeScripts()), rules);
    }

    private static Scenario byEvent(String name, Consumer<ByEventScripts> script, String... rules) {
        return scenario(name, () -> script.accept(new ByEventScripts()), rules);
    }

    private static Scenario scenario(String name, Consumer<GroupScripts> script, String... rules) {
        return scenario(name, () -> script.accept(new GroupScripts()), rules);
    }

    private static Scenario scenario(String name, Runnable script, String... rules) {
        return new Scenario(
                name,
                List.of(rules),
                new Scenario.Setup(1),
                driver -> {
                    driver.startAll();
                    script.run();
                });
    }
}
