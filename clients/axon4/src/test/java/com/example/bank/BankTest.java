package com.example.bank;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.axonframework.commandhandling.gateway.CommandGateway;
import org.axonframework.eventsourcing.eventstore.EventStore;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/// The application's own tests. They hold on any event store, also with the data of earlier runs.
@SpringBootTest
public class BankTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final CommandGateway commands;
    private final Statements statements;
    private final String account = UUID.randomUUID().toString();

    @Autowired
    BankTest(CommandGateway commands, Statements statements) {
        this.commands = commands;
        this.statements = statements;
    }

    @Test
    void anAccountCannotBeOverdrawn() {
        send(new Account.Deposit(account, 100));
        assertThat(send(new Account.Withdraw(account, 60))).isEqualTo(40);
        assertThatThrownBy(() -> send(new Account.Withdraw(account, 60)))
                .hasMessage("cannot withdraw 60 of 40");
        await().atMost(PATIENCE)
                .untilAsserted(
                        () -> assertThat(statements.of(account)).containsExactly(100L, -60L));
    }

    @Test
    void aLongHistoryBeginsWithASnapshot(@Autowired EventStore store) {
        for (int deposits = 1; deposits <= 8; deposits++) {
            assertThat(send(new Account.Deposit(account, 1))).isEqualTo(deposits);
        }
        await().atMost(PATIENCE)
                .until(() -> store.readEvents(account).next().getPayload() instanceof Account);
        await().atMost(PATIENCE).until(() -> statements.of(account).size() == 8);
    }

    @Test
    void theBalanceMatchesTheStatementOfAllRuns() {
        List<Long> bookings = new ArrayList<>(statements.of("savings"));
        bookings.addAll(List.of(100L, -30L));

        send(new Account.Deposit("savings", 100));
        assertThat(send(new Account.Withdraw("savings", 30)))
                .isEqualTo(bookings.stream().mapToLong(Long::longValue).sum());
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(statements.of("savings")).isEqualTo(bookings));
    }

    private long send(Object command) {
        return commands.<Long>sendAndWait(command);
    }
}
