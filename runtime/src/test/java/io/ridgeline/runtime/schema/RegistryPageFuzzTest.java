package io.ridgeline.runtime.schema;

import com.google.protobuf.ByteString;
import io.ridgeline.runtime.read.InternalEvent;
import io.ridgeline.spi.tck.CodecFuzzer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RegistryPageFuzzTest {
    @Test
    void aRequestIsDecodedOrRefused() {
        CodecFuzzer.run(
                List.of(new RegistryPage.Request(3, new UUID(1, 2), true)),
                RegistryPage.Request::encode,
                RegistryPage.Request::decode);
    }

    @Test
    void aPageIsDecodedOrRefused() {
        InternalEvent event =
                new InternalEvent(3, new UUID(1, 2), "Registered", ByteString.copyFromUtf8("data"));
        CodecFuzzer.run(
                List.of(new RegistryPage(true, List.of(event, event))),
                RegistryPage::encode,
                RegistryPage::decode);
    }
}
