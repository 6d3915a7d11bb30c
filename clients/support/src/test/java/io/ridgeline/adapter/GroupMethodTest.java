package io.ridgeline.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.RecordedEvent;
import java.lang.reflect.Method;
import java.util.List;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import org.junit.jupiter.api.Test;

/// The rules for handlers that all frameworks share.
class GroupMethodTest {
    interface Handlers {
        /// The form to which Kotlin compiles `suspend fun suspending(event: RecordedEvent)`.
        @ConsumerGroup(name = "g")
        Object suspending(RecordedEvent event, Continuation<? super Unit> continuation);

        @ConsumerGroup(name = "g", types = "a, b", streamPrefixes = "x", key = "k")
        void plain(RecordedEvent event);
    }

    @Test
    void aSuspendFunctionIsRefused() throws NoSuchMethodException {
        Method method =
                Handlers.class.getMethod("suspending", RecordedEvent.class, Continuation.class);

        assertThatThrownBy(() -> new GroupMethod(method, method.getAnnotation(ConsumerGroup.class)))
                .hasMessageContaining("suspending must not be a suspend function");
    }

    @Test
    void onlyTheResultsOfPlaceholdersInListsAreSplit() throws NoSuchMethodException {
        assertThat(plain().resolve(text -> text.length() == 1 ? text + "1, 2" : text))
                .isEqualTo(
                        new GroupSelection("g1, 2", List.of("x1", "2"), List.of("a, b"), "k1, 2"));
    }

    @Test
    void aNameNeedsOneValueAndAListNoEmptyOne() throws NoSuchMethodException {
        GroupSelection plain = plain();

        assertThatThrownBy(() -> plain.resolve(text -> List.of("a", "b")))
                .hasMessage("cannot resolve name \"g\": the result is [a, b], expected one");
        assertThatThrownBy(() -> plain.resolve(text -> text.equals("x") ? "a,,b" : text))
                .hasMessageContaining("streamPrefixes \"x\": the result is empty, or has an empty");
        assertThatThrownBy(() -> plain.resolve(text -> text.equals("k") ? null : text))
                .hasMessageContaining("key \"k\": the result is empty");
    }

    private static GroupSelection plain() throws NoSuchMethodException {
        return GroupSelection.of(
                Handlers.class
                        .getMethod("plain", RecordedEvent.class)
                        .getAnnotation(ConsumerGroup.class));
    }
}
