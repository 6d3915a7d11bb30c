package io.ridgeline.axon4;

import io.ridgeline.adapter.testing.SuiteSize;
import io.ridgeline.adapter.testing.TestCluster;
import org.axonframework.eventsourcing.eventstore.EventStorageEngineTest;
import org.axonframework.serialization.Serializer;
import org.axonframework.serialization.json.JacksonSerializer;
import org.junit.jupiter.api.extension.RegisterExtension;

/// Axon's tests for storage engines, each in an empty context.
abstract class OfficialSuite extends EventStorageEngineTest {
    @RegisterExtension static final SuiteSize SIZE = new SuiteSize(17);

    final String context = TestCluster.newContext();

    OfficialSuite(int nodes) {
        Serializer json = JacksonSerializer.defaultSerializer();
        setTestSubject(
                RidgelineEventStorageEngine.builder(TestCluster.ofSize(nodes).client())
                        .context(context)
                        .eventSerializer(json)
                        .snapshotSerializer(json)
                        .build());
    }
}
