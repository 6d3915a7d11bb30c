package io.ridgeline.runtime.read.cursor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EventFilterTest {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private static boolean matches(List<Tag> filter, List<Tag> event) {
        Filter.Builder wanted = Filter.newBuilder();
        for (Tag tag : filter) {
            wanted.addTags(
                    io.ridgeline.api.v1.Tag.newBuilder().setKey(tag.key()).setValue(tag.value()));
        }
        Events events =
                Transaction.of(
                                "s",
                                List.of(
                                        new NewEvent(
                                                new UUID(1, 2),
                                                "s",
                                                "T",
                                                "",
                                                0,
                                                0,
                                                event,
                                                NOTHING,
                                                NOTHING)))
                        .events();
        assertThat(events.next()).isTrue();
        return EventFilter.of(wanted.build()).matches(events);
    }

    @Test
    void anEventMatchesIfItHasAllTagsOfTheFilter() {
        Tag jazz = new Tag("genre", "jazz");
        Tag live = new Tag("genre", "live");
        Tag land = new Tag("land", "de");
        List<Tag> event = List.of(jazz, live, land);
        assertThat(matches(List.of(), event)).isTrue();
        assertThat(matches(List.of(live), event)).isTrue();
        assertThat(matches(List.of(live, jazz), event)).isTrue();
        assertThat(matches(List.of(live, live), List.of(live))).isTrue();
        assertThat(matches(List.of(live, jazz), List.of(live))).isFalse();
        assertThat(matches(List.of(live, jazz), List.of(live, land))).isFalse();
        assertThat(matches(List.of(new Tag("genre", "folk")), event)).isFalse();
    }
}
