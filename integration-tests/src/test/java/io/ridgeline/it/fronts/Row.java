package io.ridgeline.it.fronts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.ridgeline.it.fronts.Driver.Kind;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicNode;

/// A request, the answer of all fronts, and the reason for each front that differs.
final class Row {
    /// Makes the request.
    interface Request {
        /// {@return the answer, which is compared as text}
        ///
        /// @param stream a name that no other row or front uses
        Object make(Driver front, String stream) throws Exception;
    }

    private record Answer(String text, String reason) {}

    private static int cells;

    private final String name;
    private final Request request;
    private final Map<Kind, Answer> answers = new EnumMap<>(Kind.class);

    /// @param answer a value, or the code of an error
    Row(String name, Object answer, Request request) {
        this.name = name;
        this.request = request;
        Stream.of(Kind.values())
                .forEach(kind -> answers.put(kind, new Answer(answer.toString(), "")));
    }

    /// Names fronts that give another answer.
    Row but(Object answer, String reason, Kind... kinds) {
        Stream.of(kinds).forEach(kind -> answers.put(kind, new Answer(answer.toString(), reason)));
        return this;
    }

    /// Names fronts that cannot make the request.
    Row without(Gap gap) {
        gap.kinds.forEach(answers::remove);
        return this;
    }

    /// {@return a test for each front}
    DynamicNode run(Function<Kind, Driver> drivers) {
        return dynamicContainer(
                name,
                answers.entrySet().stream()
                        .map(each ->
                                dynamicTest(
                                        each.getKey().name(),
                                        () ->
                                                check(
                                                        drivers.apply(each.getKey()),
                                                        each.getKey(),
                                                        each.getValue()))));
    }

    private void check(Driver driver, Kind kind, Answer expected) throws Exception {
        String answer;
        String details = "";
        try {
            answer = request.make(driver, newStream()).toString();
        } catch (Driver.Failed e) {
            answer = e.code;
            details = e.toString();
        }
        assertThat(answer)
                .as("%s, through %s %s %s", name, kind, expected.reason(), details)
                .isEqualTo(expected.text());
    }

    private static synchronized String newStream() {
        return "s%04d".formatted(cells++);
    }
}
