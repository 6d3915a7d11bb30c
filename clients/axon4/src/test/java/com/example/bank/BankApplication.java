package com.example.bank;

import org.axonframework.commandhandling.gateway.CommandGateway;
import org.axonframework.eventsourcing.EventCountSnapshotTriggerDefinition;
import org.axonframework.eventsourcing.SnapshotTriggerDefinition;
import org.axonframework.eventsourcing.Snapshotter;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/// Pays into an account, whose balance grows from run to run.
@SpringBootApplication
public class BankApplication {
    public static void main(String[] arguments) {
        try (var application = SpringApplication.run(BankApplication.class, arguments)) {
            long balance =
                    application
                            .getBean(CommandGateway.class)
                            .sendAndWait(new Account.Deposit("alice", 100));
            System.out.println("Alice has " + balance);
        }
    }

    @Bean
    SnapshotTriggerDefinition snapshotTrigger(Snapshotter snapshotter) {
        return new EventCountSnapshotTriggerDefinition(snapshotter, 3);
    }
}
