package io.ridgeline.kurrentdb.persistent;

import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.SubscriptionInfo;
import io.ridgeline.api.v1.AnswerTimes;
import io.ridgeline.api.v1.GroupMemberStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Describes the consumers of a persistent subscription.
final class ConsumerInfo {
    /// The names under which clients look the quantiles up, each with its permille.
    private static final List<Map.Entry<String, Integer>> QUANTILES =
            List.of(
                    Map.entry("Median", 500),
                    Map.entry("Fastest", 0),
                    Map.entry("Quintile 1", 200),
                    Map.entry("Quintile 2", 400),
                    Map.entry("Quintile 3", 600),
                    Map.entry("Quintile 4", 800),
                    Map.entry("Quintile 5", 1_000),
                    Map.entry("90%", 900),
                    Map.entry("95%", 950),
                    Map.entry("99%", 990),
                    Map.entry("99.5%", 995),
                    Map.entry("99.9%", 999),
                    Map.entry("Highest", 1_000));

    private ConsumerInfo() {}

    /// @param withTimes whether the subscription has `extraStatistics`
    static SubscriptionInfo.ConnectionInfo.Builder of(GroupMemberStatus member, boolean withTimes) {
        SubscriptionInfo.ConnectionInfo.Builder info =
                SubscriptionInfo.ConnectionInfo.newBuilder()
                        .setFrom(member.getName())
                        .setUsername(member.getUser())
                        .setConnectionName(
                                member.getConnectionName().isEmpty()
                                        ? member.getName()
                                        : member.getConnectionName())
                        .setTotalItems(member.getHandledEvents())
                        .setInFlightMessages(member.getEventsInFlight());
        if (withTimes) {
            AnswerTimes times = member.getAnswerTimes();
            add(info, "Mean", times.getMeanMicros());
            for (Map.Entry<String, Integer> each : QUANTILES) {
                add(info, each.getKey(), times.getMicrosByPermilleOrDefault(each.getValue(), 0));
            }
        }
        return info;
    }

    private static void add(
            SubscriptionInfo.ConnectionInfo.Builder info, String name, long micros) {
        info.addObservedMeasurementsBuilder()
                .setKey(name)
                .setValue(TimeUnit.MICROSECONDS.toMillis(micros));
    }
}
