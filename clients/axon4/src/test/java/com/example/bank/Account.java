package com.example.bank;

import org.axonframework.commandhandling.CommandHandler;
import org.axonframework.eventsourcing.EventSourcingHandler;
import org.axonframework.modelling.command.AggregateCreationPolicy;
import org.axonframework.modelling.command.AggregateIdentifier;
import org.axonframework.modelling.command.AggregateLifecycle;
import org.axonframework.modelling.command.CreationPolicy;
import org.axonframework.modelling.command.TargetAggregateIdentifier;
import org.axonframework.serialization.Revision;
import org.axonframework.spring.stereotype.Aggregate;
import org.jspecify.annotations.Nullable;

/// An account that cannot be overdrawn. Amounts are in cents.
@Aggregate(snapshotTriggerDefinition = "snapshotTrigger")
public class Account {
    public record Deposit(@TargetAggregateIdentifier String account, long amount) {}

    public record Withdraw(@TargetAggregateIdentifier String account, long amount) {}

    public record Deposited(String account, long amount) {}

    @Revision("2")
    public record Withdrawn(String account, long amount) {}

    @AggregateIdentifier public @Nullable String id;
    public long balance;

    /// The first deposit opens the account.
    @CommandHandler
    @CreationPolicy(AggregateCreationPolicy.CREATE_IF_MISSING)
    long handle(Deposit command) {
        AggregateLifecycle.apply(new Deposited(command.account(), command.amount()));
        return balance;
    }

    @CommandHandler
    long handle(Withdraw command) {
        if (command.amount() > balance) {
            throw new IllegalStateException(
                    "cannot withdraw " + command.amount() + " of " + balance);
        }
        AggregateLifecycle.apply(new Withdrawn(command.account(), command.amount()));
        return balance;
    }

    @EventSourcingHandler
    void on(Deposited event) {
        id = event.account();
        balance += event.amount();
    }

    @EventSourcingHandler
    void on(Withdrawn event) {
        balance -= event.amount();
    }
}
