package io.ridgeline.kurrentdb;

import java.util.List;

/// The services of KurrentDB that Ridgeline lacks, and what to use instead.
///
/// @param name the full name of the service
/// @param alternative the message of the error
record MissingService(String name, String alternative, List<String> methods) {
    static final List<MissingService> ALL =
            List.of(
                    new MissingService(
                            "event_store.client.projections.Projections",
                            "Ridgeline runs no projections; keep the state in your own program, with a"
                                    + " subscription to $all and a filter, or a persistent subscription",
                            List.of(
                                    "Create",
                                    "Update",
                                    "Delete",
                                    "Statistics",
                                    "Disable",
                                    "Enable",
                                    "Reset",
                                    "State",
                                    "Result",
                                    "RestartSubsystem")),
                    new MissingService(
                            "event_store.client.users.Users",
                            "manage the users of Ridgeline with 'ridgeline user'",
                            List.of(
                                    "Create",
                                    "Update",
                                    "Delete",
                                    "Disable",
                                    "Enable",
                                    "Details",
                                    "ChangePassword",
                                    "ResetPassword")),
                    new MissingService(
                            "event_store.client.operations.Operations",
                            "Ridgeline needs no scavenge and has no leader; operate it with the command 'ridgeline'",
                            List.of(
                                    "StartScavenge",
                                    "StopScavenge",
                                    "Shutdown",
                                    "MergeIndexes",
                                    "ResignNode",
                                    "SetNodePriority",
                                    "RestartPersistentSubscriptions")),
                    new MissingService(
                            "event_store.client.monitoring.Monitoring",
                            "read the metrics of Ridgeline at /q/metrics on its management port",
                            List.of("Stats")));
}
