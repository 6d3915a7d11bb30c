package io.ridgeline.client;

import io.ridgeline.client.internal.ClusterConnection;
import io.ridgeline.client.internal.ClusterMap;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.FreshStartListener;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.TimeoutException;

/// The controls of a client that Ridgeline's test kit and other libraries need. Not for
/// applications: any release may change it.
///
/// @hidden
public final class ClientHooks {
    private final ClusterConnection connection;

    private ClientHooks(ClusterConnection connection) {
        this.connection = connection;
    }

    /// {@return the controls of a client}
    public static ClientHooks of(RidgelineClient client) {
        return new ClientHooks(client.events().connection());
    }

    /// Sets the clock from which aggregates and decisions take the creation time of events that
    /// have none. The default is the system clock. Timeouts do not depend on it.
    public void useClock(InstantSource source) {
        connection.useClock(source);
    }

    /// Moves the client to a new cluster at the same addresses, such as the empty store of the next
    /// test. Without it, a client refuses every cluster but its first one.
    ///
    /// It stops all handlers, waits for the running ones, and runs `replaceCluster`. Then it fails
    /// the appends in flight, and forgets the events that it has seen and the states that its
    /// [Aggregates] have cached. Subscriptions begin again at the first event. Members of groups
    /// join again, and create their groups as they did at first. Projections empty their tables.
    /// Blocks until then. Do not call it from a handler, or from two threads at once.
    ///
    /// @param replaceCluster ends the old cluster, and starts the new one
    /// @throws IllegalStateException if a handler does not end within the client's timeout; the
    ///   action has not run then, and subscriptions that were stopped have failed
    /// @throws RidgelineException if the new cluster does not answer, or refuses a member
    public void startAfresh(Runnable replaceCluster) {
        FeedFactory feeds = connection.feeds();
        boolean isNew = false;
        List<FreshStartListener> listeners = connection.freshStartListeners();
        try {
            listeners.forEach(FreshStartListener::beforeFreshStart);
            feeds.receivers().leaveCluster(connection.timeout());
            replaceCluster.run();
            RidgelineException.await(connection.forgetCluster());
            isNew = true;
            ClusterMap unused = RidgelineException.await(feeds.refresher().fetch());
        } catch (TimeoutException e) {
            throw new IllegalStateException(
                    "%s has not ended within %d ms, and could write to the new cluster"
                            .formatted(e.getMessage(), connection.timeout().toMillis()),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RidgelineException.of(RidgelineException.INTERRUPTED);
        } finally {
            try {
                feeds.receivers().joinCluster(isNew);
            } finally {
                for (FreshStartListener listener : listeners) {
                    listener.afterFreshStart(isNew);
                }
            }
        }
    }

    /// Adds a listener that is called before and after each [#startAfresh].
    ///
    /// @return an action that removes the listener
    public Runnable onFreshStart(FreshStartListener listener) {
        return connection.onFreshStart(listener);
    }

    /// {@return whether the client is closed}
    public boolean isClosed() {
        return connection.isClosed();
    }

    /// {@return the number of appends that are queued or unanswered}
    public int appendsInFlight() {
        return connection.appends().count();
    }
}
