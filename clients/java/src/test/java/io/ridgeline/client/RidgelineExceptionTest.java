package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.internal.Failure;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RidgelineExceptionTest {
    /// Frameworks send exceptions to other processes in this way.
    @ParameterizedTest
    @EnumSource(ErrorCode.class)
    void anExceptionSurvivesJavaSerialization(ErrorCode code)
            throws IOException, ClassNotFoundException {
        Failure failure = new Failure(code, Outcome.UNKNOWN, "the reason", Map.of("stream", "a"));
        RidgelineException sent = RidgelineException.of(failure);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(sent);
        }

        try (ObjectInputStream in =
                new ObjectInputStream(new ByteArrayInputStream(bytes.toByteArray()))) {
            RidgelineException received = (RidgelineException) in.readObject();
            assertThat(received).hasSameClassAs(sent).hasMessage("the reason");
            assertThat(received.failure()).isEqualTo(failure);
        }
    }
}
