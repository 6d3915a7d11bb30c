package io.ridgeline.pekko;

import com.typesafe.config.Config;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.query.ReadJournalProvider;

/// The query plugin `ridgeline.query`.
public final class RidgelineReadJournalProvider implements ReadJournalProvider {
    private final RidgelineReadJournal queries;

    /// Called by Pekko with the plugin's section of the configuration.
    public RidgelineReadJournalProvider(ExtendedActorSystem system, Config config) {
        queries = new RidgelineReadJournal(system, config);
    }

    @Override
    public RidgelineReadJournal javadslReadJournal() {
        return queries;
    }

    @Override
    public RidgelineScalaReadJournal scaladslReadJournal() {
        return new RidgelineScalaReadJournal(queries);
    }
}
