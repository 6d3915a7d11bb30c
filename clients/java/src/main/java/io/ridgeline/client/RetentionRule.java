package io.ridgeline.client;

import io.ridgeline.client.internal.Utf8;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// A rule that limits the age or the number of the events that some streams keep. Immutable.
///
/// ```java
/// client.retention().set(RetentionRule.ofPrefix("sensor-").withMaxAge(Duration.ofDays(90)));
/// ```
///
/// Each stream follows one rule: the rule for its whole name, or else the rule with the longest
/// prefix. A rule without limits keeps everything, and so exempts its streams from shorter
/// prefixes.
public final class RetentionRule {
    private final io.ridgeline.api.v1.RetentionRule message;

    RetentionRule(io.ridgeline.api.v1.RetentionRule message) {
        this.message = message;
    }

    /// {@return a rule without limits for the streams whose names begin with a prefix, under any
    /// partition key}
    ///
    /// @param prefix with or without a final `*`; empty for all streams
    public static RetentionRule ofPrefix(String prefix) {
        return new RetentionRule(
                io.ridgeline.api.v1.RetentionRule.newBuilder()
                        .setPrefix(Utf8.checked(prefix))
                        .build());
    }

    /// {@return a rule without limits for the streams with exactly this name}
    public static RetentionRule ofStream(String name) {
        return new RetentionRule(ofPrefix(name).message.toBuilder().setWholeName(true).build());
    }

    /// {@return a copy that deletes events once they reach an age, which counts from their commit
    /// time} By default, the age is not limited.
    ///
    /// @param age from a second to 100 years; rounded up to whole seconds
    /// @throws IllegalArgumentException if it is not positive
    public RetentionRule withMaxAge(Duration age) {
        if (age.isNegative() || age.isZero()) {
            throw new IllegalArgumentException("the age " + age + " is not above 0");
        }
        return new RetentionRule(
                message.toBuilder()
                        .setMaxAgeSeconds(age.plusNanos(999_999_999).toSeconds())
                        .build());
    }

    /// {@return a copy that keeps only the given number of the newest events in each stream} By
    /// default, the number is not limited.
    ///
    /// @throws IllegalArgumentException if the count is below 1
    public RetentionRule withMaxCount(long count) {
        if (count < 1) {
            throw new IllegalArgumentException("the count " + count + " is below 1");
        }
        return new RetentionRule(message.toBuilder().setMaxCount(count).build());
    }

    /// {@return a copy that also deletes events that consumer groups have not handled yet} By
    /// default, a rule waits for the groups.
    public RetentionRule ignoringGroups() {
        return new RetentionRule(message.toBuilder().setIgnoreGroups(true).build());
    }

    /// {@return the prefix of the stream names that the rule covers, or the whole name of its
    /// stream}
    public String prefix() {
        return message.getPrefix();
    }

    /// {@return whether the rule covers only streams whose whole name is the [#prefix]}
    public boolean isWholeName() {
        return message.getWholeName();
    }

    /// {@return the age at which events are deleted; empty for no limit}
    public Optional<Duration> maxAge() {
        return Optional.of(Duration.ofSeconds(message.getMaxAgeSeconds()))
                .filter(age -> !age.isZero());
    }

    /// {@return the number of the newest events that each stream keeps; empty for no limit}
    public OptionalLong maxCount() {
        return message.getMaxCount() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(message.getMaxCount());
    }

    /// {@return whether the rule deletes events that consumer groups have not handled yet}
    public boolean ignoresGroups() {
        return message.getIgnoreGroups();
    }

    /// {@return whether the rule represents limits that were set in a stream's metadata before log
    /// version 7} Such a rule applies only to the stream whose partition key is its name, and later
    /// metadata can loosen it.
    public boolean isFromMetadata() {
        return message.getFromMetadata();
    }

    io.ridgeline.api.v1.RetentionRule toMessage() {
        return message;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RetentionRule rule && message.equals(rule.message);
    }

    @Override
    public int hashCode() {
        return message.hashCode();
    }

    @Override
    public String toString() {
        return (isWholeName() ? "stream " : "prefix ")
                + prefix()
                + maxAge().map(age -> ", max age " + age).orElse("")
                + (maxCount().isPresent() ? ", max count " + message.getMaxCount() : "")
                + (ignoresGroups() ? ", ignores groups" : "");
    }
}
