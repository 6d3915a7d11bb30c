package io.ridgeline.it.compatibility.data;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;

/// Adds to the [Workload] the features that release 0.1 lacks. A feature that stores something new
/// belongs here.
final class FeatureWorkload {
    private FeatureWorkload() {}

    /// Writes to the servers in the first argument.
    public static void main(String[] arguments) {
        try (RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            client.append("album")
                    .event(
                            EventData.json("Released", "{\"title\":\"Blue\"}")
                                    .withSchemaId(1)
                                    .withTag("genre", "jazz")
                                    .withTag("genre", "live"))
                    .send();
            client.appendAcross(
                            client.append("account-1").event("Debited", "5"),
                            client.append("account-2").event("Credited", "5"),
                            client.append("stock").partitionKey("shop").event("Sold", "{}"))
                    .send();
            client.trim("sensor").keepLast(3).send();
            Admin.of(client)
                    .skip(client.read(Source.stream("account-3")).first().orElseThrow(), "poison");
            int parent = client.end(Source.key("shop")).partitions().firstKey();
            Admin.of(client).changeLayout(LayoutChange.split(parent));
            // The subscription ends with the partition.
            client.subscribe(Source.partition(parent)).start(_ -> {}).done().join();
            // This trim reaches back into the parent.
            client.trim("cart-2").partitionKey("shop").upTo(4).send();
        }
    }
}
