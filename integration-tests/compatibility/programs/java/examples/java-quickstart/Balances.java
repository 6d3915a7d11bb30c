package com.example.accounts;

import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/// A projection: the balance of each account, in a file. Any number of instances can run.
///
/// The file also has the version of the last event, so one that is repeated after a crash counts
/// once.
public record Balances(Path folder) {
    /// Runs an instance until it is stopped.
    ///
    /// @param args the address of a node, and the folder for the balances; both are optional
    public static void main(String[] args) {
        RidgelineClient client =
                RidgelineClient.connect(args.length > 0 ? args[0] : "localhost:8080");
        GroupMember member =
                new Balances(Path.of(args.length > 1 ? args[1] : "balances")).start(client);
        Runtime.getRuntime().addShutdownHook(new Thread(member::close));
        member.done().join();
    }

    /// Joins the instances that share the accounts.
    public GroupMember start(RidgelineClient client) {
        return client.group("balances")
                .streamPrefix(Accounts.STREAM_PREFIX)
                .shared()
                .start(this::apply);
    }

    private void apply(RecordedEvent event) throws IOException {
        String[] stored = load(event.stream()).split(" at version ");
        if (event.version() > Long.parseLong(stored[1])) {
            Account account = new Account(Long.parseLong(stored[0])).apply(event);
            Path next = Files.createTempFile(Files.createDirectories(folder), "new", null);
            Files.writeString(next, account.balance() + " at version " + event.version());
            Files.move(next, file(event.stream()), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /// Returns the balance of an account's stream.
    public String load(String stream) throws IOException {
        return Files.exists(file(stream)) ? Files.readString(file(stream)) : "0 at version -1";
    }

    private Path file(String stream) {
        return folder.resolve(URLEncoder.encode(stream, StandardCharsets.UTF_8));
    }
}
