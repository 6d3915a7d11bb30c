package io.ridgeline.runtime.append;

import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.ParsedAppend;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// A check of appends before they are routed, by a feature that this one does not know.
public interface AppendCheck {
    /// {@return whether some appends must pass [#check]} Does not block.
    boolean isNeeded(List<ParsedAppend> appends);

    /// Checks the appends of one message on another thread.
    ///
    /// @param caller its rights are checked afterwards
    /// @return the appends in the same order, of which some may be refused or have a mismatch
    CompletableFuture<List<ParsedAppend>> check(List<ParsedAppend> appends, CallAccess caller);

    /// {@return the result of [#check], or at once the same appends if they need none}
    default CompletableFuture<List<ParsedAppend>> checkIfNeeded(
            List<ParsedAppend> appends, CallAccess caller) {
        return isNeeded(appends)
                ? check(appends, caller)
                : CompletableFuture.completedFuture(appends);
    }

    /// {@return this check, followed by another one}
    default AppendCheck andThen(AppendCheck next) {
        return new AppendCheck() {
            @Override
            public boolean isNeeded(List<ParsedAppend> appends) {
                return AppendCheck.this.isNeeded(appends) || next.isNeeded(appends);
            }

            @Override
            public CompletableFuture<List<ParsedAppend>> check(
                    List<ParsedAppend> appends, CallAccess caller) {
                return AppendCheck.this
                        .checkIfNeeded(appends, caller)
                        .thenCompose(checked -> next.checkIfNeeded(checked, caller));
            }
        };
    }
}
