package io.ridgeline.runtime.access.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.runtime.access.Account;
import io.ridgeline.runtime.access.users.ManagedUsers.Change;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ManagedUsersTest {
    private static ManagedUsers change(
            String name, long generation, long revision, String node, String subject) {
        return ManagedUsers.of(
                name,
                new Change(
                        generation,
                        revision,
                        node,
                        new TreeMap<>(
                                subject.isEmpty() ? Map.of() : Map.of(Account.SUBJECT, subject))));
    }

    @Test
    void theOrderOfChangesDoesNotMatter() {
        Random random = new Random(1);
        List<ManagedUsers> changes = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            changes.add(
                    change(
                            "u" + random.nextInt(4),
                            random.nextInt(2),
                            random.nextInt(2),
                            "n" + random.nextInt(2),
                            random.nextBoolean() ? "" : "s" + i));
        }
        ByteBuffer expected =
                changes.stream().reduce(ManagedUsers.NONE, ManagedUsers::merge).encode();
        for (int round = 0; round < 20; round++) {
            Collections.shuffle(changes, random);
            assertThat(changes.stream().reduce(ManagedUsers.NONE, ManagedUsers::merge).encode())
                    .isEqualTo(expected);
        }
    }

    @Test
    void aNewTokenDoesNotUndoARemovalAtTheSameTime() {
        assertThat(
                        change("bob", 8, 0, "n1", "")
                                .merge(change("bob", 7, 99, "n2", "bob"))
                                .accounts())
                .isEqualTo(Map.of("bob", Optional.empty()));
    }

    @Test
    void aUserWithAnUnknownPropertyCannotLogInButIsPassedOn() {
        ManagedUsers later =
                ManagedUsers.of(
                        "bob",
                        new Change(
                                1,
                                0,
                                "n1",
                                new TreeMap<>(Map.of(Account.SUBJECT, "bob", "limit", "x"))));
        assertThat(later.accounts()).isEqualTo(Map.of("bob", Optional.empty()));
        assertThat(ManagedUsers.decode(later.encode()).digest()).isEqualTo(later.digest());
    }

    /// Nodes have stored these bytes.
    @Test
    void versionOneStaysReadable() {
        byte[] stored =
                HexFormat.of()
                        .parseHex(
                                "0101"
                                        + "0161"
                                        + "0000000000000007"
                                        + "0000000000000002"
                                        + "026e31"
                                        + "01"
                                        + "077375626a656374"
                                        + "0173");
        ManagedUsers users = change("a", 7, 2, "n1", "s");
        assertThat(ManagedUsers.decode(ByteBuffer.wrap(stored)).encode())
                .isEqualTo(users.encode())
                .isEqualTo(ByteBuffer.wrap(stored));

        stored[0] = 2;
        assertThatThrownBy(() -> ManagedUsers.decode(ByteBuffer.wrap(stored)))
                .hasMessage("the users have version 2, expected 1");
    }
}
