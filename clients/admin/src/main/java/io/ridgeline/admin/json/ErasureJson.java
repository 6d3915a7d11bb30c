package io.ridgeline.admin.json;

import io.ridgeline.client.EraseResult;
import io.ridgeline.client.ErasureReceipt;
import java.util.Locale;

/// The JSON of erasures. The names of the fields are part of the public interface.
public final class ErasureJson {
    private ErasureJson() {}

    /// {@return the events that were erased, or that a dry run would erase}
    public static JsonFields result(EraseResult result, boolean dryRun) {
        JsonFields json =
                new JsonFields()
                        .put("dryRun", dryRun)
                        .put("events", result.events())
                        .put("streams", result.streams())
                        .put("exampleStreams", result.exampleStreams())
                        .put("lowerBound", result.isLowerBound());
        return result.partlyErasedStreams().isEmpty()
                ? json
                : json.put("partlyErasedStreams", result.partlyErasedStreams());
    }

    /// {@return the progress of all nodes, and the places that are out of reach}
    public static JsonFields receipt(ErasureReceipt receipt) {
        return receipt(receipt, 0);
    }

    /// {@return the receipt for one erasure}
    ///
    /// @param remaining the number of events that a new search for its selection has found
    public static JsonFields receipt(ErasureReceipt receipt, long remaining) {
        return new JsonFields()
                .put("time", receipt.time())
                .put("finished", remaining == 0 && receipt.isFinished())
                .put("nodes", receipt.nodes(), ErasureJson::node)
                .put("outOfReach", receipt.outOfReach());
    }

    private static JsonFields node(ErasureReceipt.NodeState node) {
        return new JsonFields()
                .put("node", node.node())
                .put("state", node.state().name().toLowerCase(Locale.ROOT))
                .putOrNull("storage", node.storage())
                .put("pendingPartitions", node.pendingPartitions(), Integer::toUnsignedLong);
    }
}
