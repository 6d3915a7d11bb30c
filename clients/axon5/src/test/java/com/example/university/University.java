package com.example.university;

import io.ridgeline.axon5.RidgelineEventStorageEngine;
import io.ridgeline.client.RidgelineClient;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.axonframework.common.configuration.AxonConfiguration;
import org.axonframework.eventsourcing.configuration.EventSourcedEntityModule;
import org.axonframework.eventsourcing.configuration.EventSourcingConfigurer;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.messaging.commandhandling.configuration.CommandHandlingModule;
import org.axonframework.messaging.commandhandling.gateway.CommandGateway;
import org.axonframework.messaging.eventhandling.configuration.EventProcessorModule;
import org.axonframework.messaging.eventhandling.conversion.EventConverter;
import org.axonframework.messaging.eventhandling.gateway.EventGateway;
import org.axonframework.update.UpdateCheckerConfigurationEnhancer;

/// Configures Axon with Ridgeline, and offers the commands of the example.
public final class University implements AutoCloseable {
    private static final int ATTEMPTS_MAX = 20;

    final Rosters rosters = new Rosters();
    private final AxonConfiguration axon;

    University(RidgelineClient client, String context) {
        var processor =
                EventProcessorModule.pooledStreaming("rosters")
                        .eventHandlingComponents(
                                components -> components.autodetected(config -> rosters))
                        .customized((config, settings) -> settings.initialSegmentCount(2));
        axon =
                EventSourcingConfigurer.create()
                        .registerEventStorageEngine(config ->
                                new RidgelineEventStorageEngine(
                                        client, context, config.getComponent(EventConverter.class)))
                        .registerEntity(
                                EventSourcedEntityModule.autodetected(
                                        Enrolment.Id.class, Enrolment.class))
                        .registerCommandHandlingModule(
                                CommandHandlingModule.named("office")
                                        .commandHandlers()
                                        .annotatedCommandHandlingComponent(
                                                config -> new Enrolment.Office()))
                        .messaging(messaging ->
                                messaging.eventProcessing(processing ->
                                        processing.pooledStreaming(
                                                pooled -> pooled.processor(processor))))
                        .componentRegistry(registry ->
                                registry.disableEnhancer(UpdateCheckerConfigurationEnhancer.class))
                        .start();
    }

    /// Lets three students apply for two places.
    ///
    /// @param arguments the address of a node, unless it is `localhost:8080`
    public static void main(String[] arguments) {
        try (RidgelineClient client =
                        RidgelineClient.connect(
                                arguments.length == 0 ? "localhost:8080" : arguments[0]);
                University university = new University(client, "university")) {
            university.define("algebra", 2);
            for (String student : List.of("alice", "bob", "carol")) {
                System.out.println(
                        student + " has a place: " + university.subscribe("algebra", student));
            }
        }
    }

    void define(String course, int places) {
        axon.getComponent(EventGateway.class)
                .publish(null, new Enrolment.CourseDefined(course, places))
                .join();
    }

    /// {@return whether the student has a place} Decides anew if another command was faster.
    boolean subscribe(String course, String student) {
        var command = new Enrolment.Subscribe(new Enrolment.Id(course, student));
        for (int attempt = 1; ; attempt++) {
            try {
                return axon.getComponent(CommandGateway.class).send(command, Boolean.class).join();
            } catch (CompletionException e) {
                if (attempt == ATTEMPTS_MAX
                        || !(e.getCause() instanceof AppendEventsTransactionRejectedException)) {
                    throw e;
                }
            }
        }
    }

    @Override
    public void close() {
        axon.shutdown();
    }
}
