package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class PositionTest {
    @Test
    void aPositionOfPartitionsAloneNamesNoCluster() {
        SortedMap<Integer, Position.Place> places =
                new TreeMap<>(Map.of(3, new Position.Place(0, 41), 7, new Position.Place(1, -1)));
        Position position = new Position(places);
        places.clear();

        assertThat(position.cluster()).isNull();
        assertThat(position).hasToString("3:0:41,7:1:-1");
        assertThat(position).isEqualTo(Position.parse("3:0:41,7:1:-1"));
    }

    @Test
    void aPositionWithoutPartitionsIsTheStart() {
        assertThat(new Position(new TreeMap<>())).isEqualTo(Position.START);
    }

    @Test
    void thatOfAQueryKeepsItsKeyAsTextAndEqualsOthers() {
        Position plain = Position.parse(new UUID(1, 2) + "/7:0:12");
        Position queried = Position.parse("k0badcafe@" + plain);

        assertThat(queried)
                .hasToString("k0badcafe@" + plain)
                .isEqualTo(plain)
                .hasSameHashCodeAs(plain);
        assertThat(plain).isEqualTo(queried);
        assertThat(queried.keyHash()).isEqualTo(0x0badcafe);
        assertThat(plain.keyHash()).isNull();
    }
}
