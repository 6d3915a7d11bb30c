package com.example.accounts;

import io.ridgeline.client.Append;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;

/// Changes two accounts, and prints their balances from the projection.
public final class Quickstart {
    private Quickstart() {}

    /// @param args the address of a node, and the folder for the balances; both are optional
    public static void main(String[] args) throws Exception {
        String server = args.length > 0 ? args[0] : "localhost:8080";
        Path folder = Path.of(args.length > 1 ? args[1] : "balances");
        // A service leaves out failFast(), and so survives a restart of the cluster.
        try (RidgelineClient client =
                RidgelineClient.builder().servers(server).failFast().build()) {
            Accounts accounts = new Accounts(client);

            accounts.change("alice", account -> account.deposit(100_00));
            accounts.change("alice", account -> account.withdraw(30_00));
            try {
                accounts.change("alice", account -> account.withdraw(1_000_000_00));
            } catch (IllegalStateException e) {
                System.out.println("refused: " + e.getMessage());
            }

            // Concurrent changes of one account: each one counts.
            IntStream.range(0, 20)
                    .parallel()
                    .forEach(i -> accounts.change("bob", account -> account.deposit(1_00)));

            // A repetition, as after a lost answer: the deposit counts once.
            Append deposit = client.append("account-bob").event(Account.NEW.deposit(5_00));
            Position written = Accounts.send(deposit).position();
            System.out.println("duplicate: " + Accounts.send(deposit).isDuplicate());

            Balances balances = new Balances(folder);
            try (GroupMember member = balances.start(client)) {
                client.group("balances").await(written, Duration.ofSeconds(10));
                System.out.println("alice: " + balances.load("account-alice"));
                System.out.println("bob: " + balances.load("account-bob"));
            }
        }
    }
}
