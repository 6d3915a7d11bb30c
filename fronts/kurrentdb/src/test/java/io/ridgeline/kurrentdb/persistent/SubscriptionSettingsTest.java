package io.ridgeline.kurrentdb.persistent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import com.google.protobuf.TextFormat.ParseException;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent.CreateReq;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.runtime.refusal.RefusedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionSettingsTest {
    private static SubscriptionSettings parse(String stream, String settings)
            throws ParseException {
        return SubscriptionSettings.of(
                new SubscriptionName(stream, "mail"),
                TextFormat.parse(settings, CreateReq.Settings.class),
                "5");
    }

    @ParameterizedTest
    @CsvSource({
        "$all, '', GROUP_MODE_EXCLUSIVE",
        "$all, named_consumer_strategy: RoundRobin, GROUP_MODE_SHARED",
        "$all, consumer_strategy: \"Pinned\", GROUP_MODE_SHARED",
        "$all, consumer_strategy: \"PinnedByCorrelation\", GROUP_MODE_EXCLUSIVE",
        "order-1, named_consumer_strategy: Pinned, GROUP_MODE_EXCLUSIVE"
    })
    void onlyConsumersOfAllStreamsShareEvents(String stream, String settings, GroupMode mode)
            throws ParseException {
        assertThat(parse(stream, settings).mode()).isEqualTo(mode);
    }

    @ParameterizedTest
    @ValueSource(strings = {"consumer_strategy: 'Random'", "max_retry_count: -1"})
    void settingsThatAGroupCannotHaveAreRefused(String settings) {
        assertThatThrownBy(() -> parse("$all", settings)).isInstanceOf(RefusedException.class);
    }

    @ParameterizedTest
    @CsvSource({
        "message_timeout_ms: 7, 7",
        "message_timeout_ticks: 70000, 7",
        "message_timeout_ms: -1, 0",
        "message_timeout_ticks: 9223372036854775807, 2147483647"
    })
    void aTimeIsInMillisecondsOrTicks(String settings, int millis) throws ParseException {
        assertThat(parse("$all", settings).info().getMessageTimeoutMilliseconds())
                .isEqualTo(millis);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "10, 11", "2147483647, 1000000"})
    void aGroupKeepsTheSettings(int retries, int attempts) throws ParseException {
        SubscriptionSettings settings =
                parse("order-1", "live_buffer_size: 9 max_retry_count: " + retries);
        CreateGroupRequest.Builder request =
                settings.toRequest(GroupDefinition.getDefaultInstance(), false);

        assertThat(request.getRetries().getAttempts()).isEqualTo(attempts);
        assertThat(
                        SubscriptionSettings.of(
                                GroupStatus.newBuilder()
                                        .setDefinition(request.getDefinition())
                                        .setRetries(request.getRetries())
                                        .build()))
                .isEqualTo(settings);
        assertThat(settings.info().getStartFrom()).isEqualTo("5");
    }

    @Test
    void aGroupWithAForeignLabelIsASubscriptionToAll() {
        GroupStatus.Builder group = GroupStatus.newBuilder().setName("mail");
        group.getDefinitionBuilder()
                .setMode(GroupMode.GROUP_MODE_SHARED)
                .putLabels("kurrentdb", "?");

        SubscriptionSettings settings = SubscriptionSettings.of(group.build());

        assertThat(settings.name()).isEqualTo(new SubscriptionName("$all", "mail"));
        assertThat(settings.mode()).isEqualTo(GroupMode.GROUP_MODE_SHARED);
    }

    @ParameterizedTest
    @CsvSource({"3, Live", "4, Behind"})
    void parkedEventsDoNotPutASubscriptionBehind(long lag, String status) throws ParseException {
        GroupStatus group = GroupStatus.newBuilder().setLagEvents(lag).setParkedEvents(3).build();

        assertThat(parse("$all", "").describe(group).getStatus()).isEqualTo(status);
    }
}
