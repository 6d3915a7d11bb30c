package io.ridgeline.spring.testcontainers;

import io.ridgeline.spring.RidgelineConnectionDetails;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;

/// Makes `@ServiceConnection` work for a [RidgelineContainer].
final class RidgelineContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<RidgelineContainer, RidgelineConnectionDetails> {
    @Override
    protected RidgelineConnectionDetails getContainerConnectionDetails(
            ContainerConnectionSource<RidgelineContainer> source) {
        return new Details(source);
    }

    private static final class Details extends ContainerConnectionDetails<RidgelineContainer>
            implements RidgelineConnectionDetails {
        Details(ContainerConnectionSource<RidgelineContainer> source) {
            super(source);
        }

        @Override
        public String servers() {
            return getContainer().servers();
        }
    }
}
