package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.json.TimerJson;
import io.ridgeline.client.PendingTimer;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Ends a pending timer: cancels it, or fires it now.
///
/// @param partitionKey empty if it is the stream
/// @param fires false to cancel
/// @param timer null if none is pending
public record TimerEnd(
        String stream,
        String partitionKey,
        String name,
        boolean fires,
        @Nullable PendingTimer timer)
        implements OperationResult {
    /// {@return the end of the timer that is pending now, which has not run yet}
    ///
    /// @param id that of the only timer to end; null for any with the name
    public static TimerEnd plan(
            OperationContext context,
            String stream,
            String partitionKey,
            String name,
            @Nullable UUID id,
            boolean fires) {
        return new TimerEnd(
                stream,
                partitionKey,
                name,
                fires,
                context.timers()
                        .find(stream, partitionKey, name)
                        .filter(found -> id == null || found.id().equals(id))
                        .orElse(null));
    }

    /// Ends the planned timer, unless this is a dry run. Leaves a later one with its name alone.
    public TimerEnd run(OperationContext context) {
        if (context.dryRun() || timer == null) {
            return this;
        }
        boolean wasPending = fires ? context.timers().fire(timer) : context.timers().cancel(timer);
        return wasPending ? this : new TimerEnd(stream, partitionKey, name, fires, null);
    }

    /// {@return false if no timer was pending}
    @Override
    public boolean changes() {
        return timer != null;
    }

    @Override
    public String describe() {
        String subject = "timer %s of %s".formatted(name, GroupText.withKey(stream, partitionKey));
        if (timer == null) {
            return subject
                    + " is not pending: it has fired, was cancelled or replaced, or has another name or key";
        }
        return (fires
                        ? "%s appends %s now instead of at %s"
                        : "%s is cancelled, and does not append %s at %s")
                .formatted(subject, timer.type(), timer.dueAt());
    }

    @Override
    public JsonFields toJson() {
        return new JsonFields()
                .put("changed", changes())
                .put("timer", timer == null ? null : TimerJson.summary(timer));
    }
}
