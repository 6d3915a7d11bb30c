package io.ridgeline.runtime.node;

import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.users.UserReplica;
import io.ridgeline.runtime.append.AppendService;
import io.ridgeline.runtime.append.KeylessAppends;
import io.ridgeline.runtime.backup.BackupCalls;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.call.ClientBudget;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.command.OperatorCommands;
import io.ridgeline.runtime.command.ShardCommands;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.layout.LayoutCalls;
import io.ridgeline.runtime.memory.MemoryBudget;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSettings;
import io.ridgeline.runtime.rebuild.BucketCopies;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.remote.RemoteNodes;
import io.ridgeline.runtime.repair.RepairCalls;
import io.ridgeline.runtime.repair.Scrubber;
import io.ridgeline.runtime.retention.UnheldTrims;
import io.ridgeline.runtime.schema.SchemaRegistry;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.subscribe.Subscriptions;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/// The features of a node, and what they share. This is the place to add one.
///
/// @param clients the memory for connections and calls
/// @param unreadResponses the responses that clients have not read yet
/// @param remoteNodes the other nodes that requests were sent to
/// @param monitoringQueries the limit for the calls that show the node or the layout
public record Features(
        NodeContext context,
        MemoryBudget memory,
        ClientBudget clients,
        UnreadResponses unreadResponses,
        RemoteNodes remoteNodes,
        BlockingCalls monitoringQueries,
        UserReplica users,
        ReadService reads,
        Subscriptions subscriptions,
        SchemaRegistry schemas,
        AppendService appends,
        OperatorCommands commands,
        RepairCalls repairs,
        Scrubber scrubber,
        LayoutCalls layouts,
        BackupCalls backups,
        GroupService groups,
        HostHealth health,
        BucketCopies copies) {
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(10);

    /// @param versions the versions that another node speaks; empty if unknown
    static Features create(
            NodeContext context,
            NodeConfiguration configuration,
            AccessControl access,
            MemoryBudget memory,
            Function<NodeId, Optional<ProtocolVersions>> versions) {
        RidgelineConfig config = configuration.values();
        ClientBudget clients = new ClientBudget(memory.share(MemoryUse.SUBSCRIPTIONS));
        UnreadResponses unread = new UnreadResponses(memory.share(MemoryUse.RESPONSES));
        RemoteNodes remotes = new RemoteNodes(config.faultTolerance());
        ReadSettings settings = ReadSettings.of(config, Runtime.getRuntime().availableProcessors());
        ReadService reads =
                new ReadService(
                        context, settings, remotes, unread, memory.share(MemoryUse.READ_AHEAD));
        MemoryShare appendMemory = memory.share(MemoryUse.APPENDS);
        SchemaRegistry schemas =
                new SchemaRegistry(context, reads, config.schema().validation(), appendMemory);
        ShardCommands commands = new ShardCommands(context, COMMAND_TIMEOUT);
        BlockingCalls monitoringQueries = new BlockingCalls("monitoring queries", 64);
        Subscriptions subscriptions = new Subscriptions(context, reads);
        GroupService groups =
                new GroupService(context, reads, memory, clients, config.groups().history());
        return new Features(
                context,
                memory,
                clients,
                unread,
                remotes,
                monitoringQueries,
                new UserReplica(context, access),
                reads,
                subscriptions,
                schemas,
                new AppendService(
                        context,
                        config,
                        remotes,
                        unread,
                        schemas.validator()
                                .andThen(new KeylessAppends(reads.names()))
                                .andThen(new UnheldTrims(context, reads)),
                        appendMemory),
                new OperatorCommands(context, commands, versions),
                new RepairCalls(commands),
                new Scrubber(config.scrub().rate().asLongValue(), config.scrub().pause()),
                new LayoutCalls(context, monitoringQueries),
                new BackupCalls(context, reads, commands),
                groups,
                new HostHealth(
                        context,
                        config.health(),
                        reason -> {
                            subscriptions.endAll(reason);
                            groups.endMembers(reason);
                        }),
                new BucketCopies(
                        context,
                        new BucketCopies.Settings(
                                config.storage().type(),
                                config.limits().copyRate().asLongValue(),
                                configuration.isSet("ridgeline.limits.copy-rate"))));
    }

    /// Adds a partition of clients, before its loop serves it.
    void addPartition(Partition partition) {
        subscriptions.addPartition(partition);
        reads.addPartition(partition);
        appends.addPartition(partition);
        groups.addPartition(partition);
    }

    /// Refuses new requests, and ends subscriptions and all work in the background.
    void stop() {
        // First, so that the progress of the members is still stored.
        groups.stop();
        context.markStopping();
        scrubber.stop();

        context.threads().stopTimers();
        users.close();
        reads.stop();
        subscriptions.endAll(Refusal.stopping());
    }
}
