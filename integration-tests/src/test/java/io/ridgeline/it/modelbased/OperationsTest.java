package io.ridgeline.it.modelbased;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.ClassPath;
import io.grpc.ServiceDescriptor;
import io.kurrent.dbclient.proto.persistentsubscriptions.PersistentSubscriptionsGrpc;
import io.kurrent.dbclient.proto.streams.StreamsGrpc;
import io.kurrentdb.protocol.v2.streams.StreamsServiceGrpc;
import io.ridgeline.it.modelbased.cluster.Shape;
import io.ridgeline.it.modelbased.step.Operation;
import io.ridgeline.it.modelbased.step.Step;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Keeps the operations of [ModelIT] complete.
class OperationsTest {
    private static final String READ_ONLY =
            """
            EventStore/ReadStream EventStore/ReadPartition EventStore/ReadAll EventStore/ReadQuery
            EventStore/GetBounds EventStore/GetEvent EventStore/ShortReads EventStore/Subscribe
            EventStore/GetRouting Admin/GetStatus Admin/GetNodeDetails Admin/ListSubscribers
            Admin/ListLocks Admin/ListAuditRecords Admin/GetDiagnostics Admin/ListStreams
            Admin/ExportReplica Admin/GetLayout Admin/GetBackupPoint Admin/ReadTransactions
            Admin/ListTimeMarks ConsumerGroups/ListGroups ConsumerGroups/GetGroup
            ConsumerGroups/ListParkedStreams ConsumerGroups/AwaitGroup SchemaRegistry/ListSchemas
            Retention/ListRetentionRules Users/ListUsers Erasure/GetErasureReceipt Streams/Read
            PersistentSubscriptions/GetInfo PersistentSubscriptions/List Timers/ListTimers
            """;

    /// The methods that change state without an operation, by the reason for that.
    private static final Map<String, String> LEFT_OUT =
            Map.of(
                    "they change only replicas and quorums, which the simulator covers",
                            "Admin/ChangeReplica Admin/ChangeQuorum Admin/SyncReplica",
                    "a new cluster has nothing to finish; see UpgradeIT and StoredDeletionsIT",
                            "Admin/FinishUpgrade",
                    "schemas only admit or refuse appends; see SchemaIT",
                            "SchemaRegistry/RegisterSchema SchemaRegistry/SetCompatibility SchemaRegistry/ResumeSchemas",
                    "users only admit or refuse calls; see AccessMatrixIT",
                            "Users/AddUser Users/RemoveUser Users/RotateToken ConsumerGroups/ChangeGroupAccess",
                    "it only decides when ordinary appends are submitted; see OrderedImportIT",
                            "EventStore/AppendInOrder",
                    "it changes only the figures that monitoring shows",
                            "EventStore/ReportProgress",
                    "it changes neither the selection nor the progress of a group",
                            "PersistentSubscriptions/Update",
                    "the groups of the model have members, so nodes refuse it; see AdvanceGroupIT",
                            "ConsumerGroups/AdvanceGroup",
                    "nodes refuse it", "PersistentSubscriptions/RestartSubsystem");

    @Test
    void everyMethodThatChangesStateHasAnOperationOrAReason() throws Exception {
        Stream<String> excused =
                Stream.concat(Stream.of(READ_ONLY), LEFT_OUT.values().stream())
                        .flatMap(Pattern.compile("\\s+")::splitAsStream);

        assertThat(
                        Stream.concat(
                                excused, Stream.of(Operation.values()).flatMap(Operation::methods)))
                .as("name each gRPC method in an Operation, in LEFT_OUT or in READ_ONLY")
                .containsExactlyInAnyOrderElementsOf(methods());
    }

    @Test
    void theFixedSeedsHaveEveryOperationAndEveryKindOfCluster() {
        List<Plan> plans = ModelIT.FIXED_SEEDS.stream().map(seed -> Plan.of(seed, 1)).toList();

        assertThat(plans).map(Plan::shape).contains(Shape.values());
        assertThat(plans).flatMap(Plan::steps).map(Step::operation).contains(Operation.values());
    }

    @Test
    void aPrintedPlanCanBeRepeated() {
        Plan plan = Plan.of(7, 2);

        assertThat(Plan.parse(plan.toString())).isEqualTo(plan);
    }

    private static List<String> methods() throws IOException, ReflectiveOperationException {
        List<ServiceDescriptor> services =
                new ArrayList<>(
                        List.of(
                                StreamsGrpc.getServiceDescriptor(),
                                StreamsServiceGrpc.getServiceDescriptor(),
                                PersistentSubscriptionsGrpc.getServiceDescriptor()));
        for (ClassPath.ClassInfo type :
                ClassPath.from(OperationsTest.class.getClassLoader())
                        .getTopLevelClassesRecursive("io.ridgeline.api")) {
            if (type.getSimpleName().endsWith("Grpc")) {
                services.add(
                        (ServiceDescriptor)
                                type.load().getMethod("getServiceDescriptor").invoke(null));
            }
        }
        return services.stream()
                .flatMap(service -> service.getMethods().stream())
                .map(method -> method.getFullMethodName().replaceFirst(".*\\.", ""))
                .toList();
    }
}
