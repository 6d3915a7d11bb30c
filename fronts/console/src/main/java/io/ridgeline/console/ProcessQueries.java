package io.ridgeline.console;

import io.ridgeline.admin.ProcessInstance;
import io.ridgeline.admin.ProcessStatus;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.RidgelineClient;

/// Answers the requests about processes.
final class ProcessQueries {
    private static final int FAILURES_MAX = 200;

    private ProcessQueries() {}

    static JsonFields processes(RidgelineClient client) {
        return new JsonFields().put("items", ProcessStatus.list(client), ProcessStatus::toJson);
    }

    /// {@return a process with its first failures}
    static JsonFields process(RidgelineClient client, Parameters parameters) {
        ProcessStatus process = ProcessStatus.of(client, parameters.required("process"));
        return process.toJson()
                .put(
                        "failures",
                        process.failures(client).stream().limit(FAILURES_MAX).toList(),
                        ProcessStatus.Failure::toJson);
    }

    static JsonFields instance(
            RidgelineClient client, Parameters parameters, EventDecoder decoder) {
        ProcessStatus process = ProcessStatus.of(client, parameters.required("process"));
        return ProcessInstance.of(client, process, parameters.required("key"))
                .toJson(event -> EventQueries.summary(event, decoder.decode(event)));
    }
}
