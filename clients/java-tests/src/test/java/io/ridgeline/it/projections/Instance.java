package io.ridgeline.it.projections;

import io.ridgeline.client.Append;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.Position;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ReadModel;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.sql.DataSource;

/// The process of an application. It runs a projection of each kind, deposits ever higher amounts,
/// and reads each one back. It prints `ready`, a dot for each such round, and `WRONG` with each
/// stale read or failed query.
final class Instance {
    /// The two projections have this name, and these versions for each release.
    static final String NAME = "bank";

    private static final int ACCOUNTS = 10;

    private Instance() {}

    static int versionOf(int release, boolean byStream) {
        return 2 * release - (byStream ? 0 : 1);
    }

    /// Takes the nodes, the database, and the release.
    public static void main(String[] args) throws InterruptedException {
        Accounts accounts = new Accounts(RidgelineClient.connect(args[0]), NAME);
        DataSource pool = Accounts.pool(args[1]);
        List<ReadModel> models =
                Stream.of(false, true)
                        .map(byStream ->
                                accounts.start(
                                        pool,
                                        versionOf(Integer.parseInt(args[2]), byStream),
                                        byStream))
                        .toList();
        models.forEach(model -> model.awaitReady(Accounts.PATIENCE));
        System.out.println("ready");
        String own = Long.toString(ProcessHandle.current().pid());
        for (int amount = 0; ; amount++) {
            String account = own + "." + amount % ACCOUNTS;
            Position write = send(accounts.deposits(account, amount));
            for (ReadModel model : models) {
                try {
                    List<String> found =
                            model.after(write)
                                    .query(
                                            "SELECT amounts FROM accounts WHERE id = ?",
                                            row -> row.getString(1),
                                            accounts.stream(account));
                    if (found.isEmpty() || !found.getFirst().endsWith(amount + ",")) {
                        System.out.println(
                                "WRONG: " + model + " has " + found + " after " + amount);
                    }
                } catch (RuntimeException e) {
                    System.out.println("WRONG: " + e);
                }
            }
            System.out.println(".");
            TimeUnit.MILLISECONDS.sleep(10);
        }
    }

    static Position send(Append append) {
        while (true) {
            try {
                return append.send().position();
            } catch (RefusedException | IndeterminateException e) {
                System.err.println("repeating an append: " + e);
            }
        }
    }
}
