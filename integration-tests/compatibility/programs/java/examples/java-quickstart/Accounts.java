package com.example.accounts;

import io.ridgeline.client.Aggregates;
import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.EventData;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import java.util.function.Function;

/// Loads accounts and changes them. Each account is a stream.
public final class Accounts {
    static final String STREAM_PREFIX = "account-";

    private static final int ATTEMPTS_MAX = 20;

    private final Aggregates<Account> accounts;

    public Accounts(RidgelineClient client) {
        accounts = client.aggregates(Account.NEW, Account::apply).build();
    }

    /// Returns the current state of an account.
    public Account load(String id) {
        return accounts.load(STREAM_PREFIX + id).state();
    }

    /// Changes an account. If another writer was faster, it decides again on the new state.
    ///
    /// @param decide returns the new event, or throws an exception to refuse the change
    public void change(String id, Function<Account, EventData> decide) {
        accounts.execute(STREAM_PREFIX + id, account -> List.of(decide.apply(account)));
    }

    /// Sends a transaction until its outcome is known. Repeating it is safe: it keeps its event
    /// ids, so it takes effect once.
    static AppendResult send(Append append) {
        for (int attempt = 1; ; attempt++) {
            try {
                return append.send();
            } catch (IndeterminateException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }
}
