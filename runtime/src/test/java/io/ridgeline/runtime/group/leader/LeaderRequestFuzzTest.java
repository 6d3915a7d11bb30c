package io.ridgeline.runtime.group.leader;

import com.google.protobuf.ByteString;
import io.ridgeline.runtime.group.feed.GroupOrigin;
import io.ridgeline.runtime.group.feed.GroupPlaces;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class LeaderRequestFuzzTest {
    @Test
    void aRequestIsDecodedOrRefused() {
        LeaderRequest request =
                new LeaderRequest(
                        LeaderRequest.Kind.AWAIT,
                        ByteString.copyFromUtf8("message"),
                        List.of("orders-"),
                        new LeaderRequest.Requester("alice", true),
                        new GroupOrigin(5, new TreeMap<>(Map.of(new PartitionId(1), 9L)), 2),
                        new GroupPlaces.Write(7, List.of(new StreamKey("k", "s")), 6));
        CodecFuzzer.run(List.of(request), LeaderRequest::encode, LeaderRequest::decode);
    }

    @Test
    void anAnswerIsDecodedOrRefused() {
        List<LeaderRequest.Answer> answers =
                List.of(
                        new LeaderRequest.Answer(1, ByteString.copyFromUtf8("message"), null),
                        LeaderRequest.Answer.refused(Refusal.invalid("group", "is empty")));
        CodecFuzzer.run(answers, LeaderRequest.Answer::encode, LeaderRequest.Answer::decode);
    }
}
