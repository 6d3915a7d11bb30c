package io.ridgeline.axon5;

import io.ridgeline.adapter.testing.SuiteSize;
import io.ridgeline.adapter.testing.TestCluster;
import org.axonframework.conversion.json.JacksonConverter;
import org.axonframework.eventsourcing.eventstore.StorageEngineTestSuite;
import org.axonframework.messaging.core.unitofwork.ProcessingContext;
import org.axonframework.messaging.eventhandling.conversion.DelegatingEventConverter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Axon's tests for storage engines, in a context that is empty at first.
@Timeout(180)
abstract class OfficialSuite extends StorageEngineTestSuite<RidgelineEventStorageEngine> {
    @RegisterExtension static final SuiteSize SIZE = new SuiteSize(31);

    final String context = TestCluster.newContext();
    private final int nodes;

    OfficialSuite(int nodes) {
        this.nodes = nodes;
    }

    @Override
    protected RidgelineEventStorageEngine buildStorageEngine() {
        return new RidgelineEventStorageEngine(
                TestCluster.ofSize(nodes).client(),
                context,
                new DelegatingEventConverter(new JacksonConverter()));
    }

    @Override
    protected @Nullable ProcessingContext processingContext() {
        return null;
    }
}
