package io.ridgeline.runtime.group.member;

import io.ridgeline.api.v1.AnswerTimes;
import io.ridgeline.api.v1.GroupMemberStatus;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Collects the fields of a [GroupMemberStatus] that only the member's node knows: its caller, and
/// the time that it takes to answer. For one thread at a time.
final class MemberProfile {
    private static final int SAMPLES_MAX = 1_000;
    private static final int[] PERMILLES = {
        0, 200, 400, 500, 600, 800, 900, 950, 990, 995, 999, 1_000
    };

    private final GroupMemberStatus.Builder status = GroupMemberStatus.newBuilder();
    private final Map<Long, Long> sentAtNanos = new HashMap<>();

    /// The times of the last answers, as a ring once it is full.
    private int[] micros = new int[0];

    private long answers;
    private long summarizedAnswers;

    MemberProfile(String user, String connectionName) {
        status.setUser(user).setConnectionName(connectionName);
    }

    void onSent(long batch, long nowNanos) {
        sentAtNanos.put(batch, nowNanos);
    }

    void onAnswered(long batch, long nowNanos) {
        Long sent = sentAtNanos.remove(batch);
        if (sent == null) {
            return;
        }
        int place = (int) (answers++ % SAMPLES_MAX);
        if (place == micros.length) {
            micros = Arrays.copyOf(micros, Math.min(2 * place + 1, SAMPLES_MAX));
        }
        micros[place] =
                Math.clamp(TimeUnit.NANOSECONDS.toMicros(nowNanos - sent), 0, Integer.MAX_VALUE);
    }

    /// {@return the fields as an encoded [GroupMemberStatus]}
    ByteBuffer encode() {
        if (answers > summarizedAnswers) {
            summarizedAnswers = answers;
            status.setAnswerTimes(summarize());
        }
        return ByteBuffer.wrap(status.build().toByteArray());
    }

    private AnswerTimes.Builder summarize() {
        int[] sorted = Arrays.copyOf(micros, (int) Math.min(answers, SAMPLES_MAX));
        Arrays.sort(sorted);
        AnswerTimes.Builder times =
                AnswerTimes.newBuilder()
                        .setMeanMicros(Arrays.stream(sorted).asLongStream().sum() / sorted.length);
        for (int permille : PERMILLES) {
            int rank = Math.ceilDiv(permille * sorted.length, 1_000);
            times.putMicrosByPermille(permille, sorted[Math.max(rank, 1) - 1]);
        }
        return times;
    }
}
