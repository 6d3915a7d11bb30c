/// The Java client of Ridgeline: append events, read them, and subscribe to them.
///
/// ## For applications
///
/// Connect with [RidgelineClient], whose comment has an example, and work with
/// [records][io.ridgeline.client.typed.TypedClient]. Most applications need only this table.
///
/// | task | start at | also uses |
/// | --- | --- | --- |
/// | connect | [RidgelineClient] |  |
/// | write and read events as records | [io.ridgeline.client.typed.TypedClient] | [Aggregate], [RecordedEvent], [AppendResult], [Position] |
/// | change several aggregates at once | [io.ridgeline.client.typed.TypedTransaction] |  |
/// | record who gave a command | [MetadataProvider] |  |
/// | decide by the events of several streams | [io.ridgeline.client.typed.TypedDecisions] | [Query], [Tag] |
/// | keep a read model in SQL | [io.ridgeline.client.projection.ReadModel] |  |
/// | coordinate several streams, with timeouts | [io.ridgeline.client.process.ProcessDefinition] |  |
/// | handle events in a consumer group | [Group] | [GroupHandler], [GroupMember], [GroupStart], [GroupAffinity], [Delivery] |
/// | follow events in one process | [SubscriptionBuilder] | [Source], [Subscription], [EventHandler] |
/// | read events of an older schema | [Upcasters] | [UpcastException] |
/// | trace and measure | [Correlation], [ClientObserver] |  |
/// | handle errors | [RidgelineException] | [ErrorCode], [Outcome], [VersionConflictException], [QueryConflictException], [EventIdConflictException], [RefusedException], [IndeterminateException], [InvalidRequestException], [AccessDeniedException], [NotFoundException], [MissingEventsException], [ServerFaultException] |
///
/// ## For plain events and frameworks
///
/// Typed events are built on these classes. Use them for data that is not a record, for imports,
/// and in adapters.
///
/// | task | start at | also uses |
/// | --- | --- | --- |
/// | run commands on plain JSON or bytes | [Aggregates], [Decisions], [CommandTransaction] | [CommandResult], [DecisionResult], [EventsAndTimers], [SnapshotCodec] |
/// | append one transaction | [Append] | [EventData], [TimerChange], [Expect], [EventIds], [EventKey], [StreamVersions] |
/// | append to several partition keys at once | [AppendAcross] | [TransactionTag], [WholeTransactions] |
/// | import many events | [Appender] |  |
/// | read and list streams | [Read] | [EventIterator], [StreamHistory], [StreamRange], [StreamPage], [Lineage] |
/// | keep a read model in another kind of database | [RangeHandler] |  |
/// | query one partition key | [PartitionKey] | [QueryResult], [KeyOffsets] |
/// | pass events on to other systems | [CloudEvents] |  |
///
/// ## For the upkeep of data
///
/// The `ridgeline` command and the console offer these operations without code. Most of these calls
/// need a role beyond `writer`. Operations on the cluster itself are in the library
/// `ridgeline-admin`.
///
/// | task | start at | also uses |
/// | --- | --- | --- |
/// | repair, pause and reset consumer groups | [Groups] | [GroupStatus], [GroupChange], [ParkedStream], [ParkedSelection] |
/// | delete old events | [Trim], [Retention] | [RetentionRule], [RetentionChange] |
/// | list, cancel, fire and resume timers | [Timers] | [PendingTimer], [TimerListing] |
/// | erase personal data | [Erasures] | [Erase], [EraseResult], [ErasureReceipt] |
/// | register schemas | [Schemas] | [SchemaDefinition], [Compatibility] |
///
/// ## Compatibility
///
/// Code that follows the manual of the last release keeps working, except for the upgrade steps in
/// the changelog. Anything that the manual does not show may change. Enums, sealed types and
/// records can grow, so give a `switch` a default branch, and use accessors instead of record
/// patterns.
@NullMarked
package io.ridgeline.client;

import org.jspecify.annotations.NullMarked;
