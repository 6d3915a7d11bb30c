package io.ridgeline.http.group;

import io.ridgeline.spi.tck.CodecFuzzer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class MemberRequestFuzzTest {
    @Test
    void aRequestIsDecodedOrRefused() {
        MemberRequest request =
                new MemberRequest(
                        MemberRequest.Kind.ACKNOWLEDGE,
                        "g",
                        "m",
                        "alice",
                        3,
                        Optional.of(2),
                        Optional.of("failed"));
        CodecFuzzer.run(List.of(request), MemberRequest::encode, MemberRequest::decode);
    }
}
