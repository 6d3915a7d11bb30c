package io.ridgeline.it.workflows;

import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedTimer;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// A process whose state lists the inputs that have taken effect. The text of an input says what
/// else to do.
record Orders(List<String> notes) implements ProcessState<Orders, Orders.Event> {
    static final Duration TIMEOUT = Duration.ofDays(30);

    sealed interface Input {}

    record Told(String order, String text) implements Input {}

    record Unrelated() implements Input {}

    sealed interface Event {}

    record Noted(String text) implements Event {}

    record Due() implements Event {}

    /// @param beforeDecision gets the text of each input
    static ProcessDefinition.Builder<Orders, Event> process(Consumer<String> beforeDecision) {
        return ProcessDefinition.builder("orders", Event.class, new Orders(List.of()))
                .streamPrefix("in-")
                .onInput(
                        Told.class,
                        (told, _) -> told.order(),
                        (state, told) -> {
                            beforeDecision.accept(told.text());
                            return state.decide(told.text());
                        })
                .onTimer(Due.class, (_, _) -> Changes.of(new Noted("due")));
    }

    private Changes<Event> decide(String text) {
        Noted noted = new Noted(text);
        return switch (text) {
            case "arm" -> Changes.of(noted, TypedTimer.after("timeout", TIMEOUT, new Due()));
            case "disarm" -> Changes.of(noted, TypedTimer.cancel("timeout"));
            case "unless first" -> notes.isEmpty() ? Changes.none() : Changes.of(noted);
            default -> Changes.of(noted);
        };
    }

    @Override
    public Orders apply(Event event) {
        return new Orders(
                Stream.concat(notes.stream(), Stream.of(((Noted) event).text())).toList());
    }

    @Override
    public boolean hasEnded() {
        return notes.contains("end");
    }
}
