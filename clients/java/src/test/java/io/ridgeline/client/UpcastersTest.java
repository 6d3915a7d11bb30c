package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpcastersTest {
    private static final Upcasters UPCASTERS =
            Upcasters.builder()
                    .target("Order", 3)
                    .textStep("Order", 1, text -> text + " 1>2")
                    .textStep("Order", 2, text -> text + " 2>3")
                    .target("Gap", 3)
                    .textStep("Gap", 1, text -> "changed")
                    .target("Broken", 2)
                    .textStep("Broken", 1, text -> text.substring(100))
                    .build();

    private static RecordedEvent event(String type, int schemaId) {
        byte[] bytes =
                io.ridgeline.api.v1.RecordedEvent.newBuilder()
                        .setStream("s")
                        .setVersion(7)
                        .setType(type)
                        .setSchemaId(schemaId)
                        .setData(ByteString.copyFromUtf8("data"))
                        .setMetadata(ByteString.copyFromUtf8("meta"))
                        .build()
                        .toByteArray();
        return new RecordedEvent(bytes, 0, bytes.length);
    }

    @ParameterizedTest
    @CsvSource({
        "Order, 0, 3, data 1>2 2>3",
        "Order, 1, 3, data 1>2 2>3",
        "Order, 2, 3, data 2>3",
        "Order, 3, 3, data",
        "Order, 4, 4, data",
        "Order, -1, -1, data",
        "Other, 0, 0, data"
    })
    void runsTheStepsUpToTheTargetAndKeepsAllElse(String type, int stored, int id, String data) {
        assertThat(UPCASTERS.upcast(event(type, stored)))
                .returns(id, RecordedEvent::schemaId)
                .returns(data, RecordedEvent::dataText)
                .returns("meta", RecordedEvent::metadataText)
                .hasToString(type + " s@7 (0:0)");
    }

    @ParameterizedTest
    @CsvSource({"Gap, 2, is missing", "Broken, 1, has failed"})
    void aMissingOrFailingStepIsAnErrorWithTheStoredEvent(String type, int from, String problem) {
        assertThatThrownBy(() -> UPCASTERS.upcast(event(type, 1)))
                .hasMessageContaining("from schema %d to %d %s", from, from + 1, problem)
                .isInstanceOfSatisfying(
                        UpcastException.class,
                        failure -> {
                            assertThat(failure.fromSchemaId()).isEqualTo(from);
                            assertThat(failure.event().dataText()).isEqualTo("data");
                        });
    }

    @Test
    void aHandlerGetsNoEventAfterOneThatCannotBeUpcast() {
        List<String> handled = new ArrayList<>();
        EventHandler handler = UPCASTERS.before(event -> handled.add(event.dataText()));
        handler.onEvents(List.of(event("Order", 2)));
        assertThatThrownBy(() -> handler.onEvents(List.of(event("Gap", 1), event("Order", 3))))
                .isInstanceOf(UpcastException.class);
        assertThat(handled).containsExactly("data 2>3");
    }

    @Test
    void refusesStepsThatAreAmbiguousOrNeverRun() {
        Upcasters.Builder builder =
                Upcasters.builder().target("A", 2).textStep("A", 2, text -> text);
        assertThatThrownBy(() -> builder.textStep("A", 2, text -> text))
                .hasMessage("A has two steps from schema 2");
        assertThatThrownBy(builder::build)
                .hasMessage("the step of A from schema 2 needs a target above 2");
    }

    @Test
    void noticesReachTheHandler() {
        List<String> notices = new ArrayList<>();
        EventHandler handler =
                Upcasters.builder()
                        .build()
                        .before(
                                new EventHandler() {
                                    @Override
                                    public void onEvent(RecordedEvent event) {}

                                    @Override
                                    public void onTrimmed(String stream) {
                                        notices.add(stream);
                                    }

                                    @Override
                                    public void onPartitionEnded(
                                            int partition, List<Integer> children) {
                                        notices.add(partition + " " + children);
                                    }
                                });

        handler.onTrimmed("a");
        handler.onPartitionEnded(0, List.of(4, 5));

        assertThat(notices).containsExactly("a", "0 [4, 5]");
    }
}
