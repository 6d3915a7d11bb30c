package io.ridgeline.runtime.group.member;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.AnswerTimes;
import io.ridgeline.api.v1.GroupMemberStatus;
import org.junit.jupiter.api.Test;

class MemberProfileTest {
    private final MemberProfile profile = new MemberProfile("ada", "billing");

    private GroupMemberStatus status() throws InvalidProtocolBufferException {
        return GroupMemberStatus.parseFrom(profile.encode());
    }

    @Test
    void aMemberWithoutAnswersHasNoTimes() throws InvalidProtocolBufferException {
        profile.onSent(1, 0);
        profile.onAnswered(2, 5_000);

        assertThat(status())
                .isEqualTo(
                        GroupMemberStatus.newBuilder()
                                .setUser("ada")
                                .setConnectionName("billing")
                                .build());
    }

    @Test
    void theTimesAreThoseOfTheLastThousandAnswers() throws InvalidProtocolBufferException {
        for (long batch = 1; batch <= 2_500; batch++) {
            profile.onSent(batch, 0);
            profile.onAnswered(batch, batch * 1_000);
        }

        AnswerTimes times = status().getAnswerTimes();
        assertThat(times.getMeanMicros()).isEqualTo(2_000);
        assertThat(times.getMicrosByPermilleMap())
                .containsEntry(0, 1_501L)
                .containsEntry(500, 2_000L)
                .containsEntry(999, 2_499L)
                .containsEntry(1_000, 2_500L);
    }
}
