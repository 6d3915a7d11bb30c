package io.ridgeline.runtime.schema;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Schema;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.AppendLimits;
import io.ridgeline.runtime.append.message.AppendRequestParser;
import io.ridgeline.runtime.append.message.Arrival;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.InternalEvent;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.thread.NodeThreads;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.schema.ParsedSchema;
import io.ridgeline.spi.schema.SchemaFormat;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Runs the validator and its cache against a registry in a list.
class SchemaValidatorTest {
    /// Its schemas are the only data that matches.
    private static final SchemaFormat EQUALITY =
            (definition, _) ->
                    new ParsedSchema() {
                        @Override
                        public Optional<String> findMismatch(ByteBuffer data) {
                            if (!data.hasRemaining()) {
                                throw new IllegalStateException("a bug");
                            }
                            return data.equals(definition)
                                    ? Optional.empty()
                                    : Optional.of("differs");
                        }

                        @Override
                        public List<String> findIncompatibilities(ParsedSchema writer) {
                            return List.of();
                        }
                    };

    private final List<InternalEvent> stream = new CopyOnWriteArrayList<>();
    private final AtomicInteger reads = new AtomicInteger();
    private final NodeThreads threads = new NodeThreads();
    private final RegistryCache cache = new RegistryCache(this::read, threads);
    private final MemoryShare memory = new MemoryShare(10_000);
    private volatile boolean isUpgradeFinished = true;
    private volatile boolean hasQuorum = true;
    private volatile boolean hasReplica = true;

    @AfterEach
    void close() {
        threads.stopTimers();
        threads.stopPools();
    }

    private RegistryPage read(RegistryPage.Request request) {
        reads.incrementAndGet();
        if (!hasReplica || (request.isLinearizable() && !hasQuorum)) {
            throw new RefusedException(Refusal.of(ErrorCode.NOT_READY, "unreachable"));
        }
        int next = (int) request.nextVersion();
        boolean restarts =
                next > 0
                        && (next > stream.size()
                                || !stream.get(next - 1).id().equals(request.lastId()));
        ByteWriter out = new ByteWriter(64);
        new RegistryPage(restarts, stream.stream().skip(restarts ? 0 : next).limit(1).toList())
                .encode(out);
        return RegistryPage.decode(new ByteReader(out.finish()));
    }

    private void register(String format, int id, String data) {
        Schema schema =
                Schema.newBuilder()
                        .setType("T")
                        .setSchemaId(id)
                        .setFormat(format)
                        .setDefinition(ByteString.copyFromUtf8(data))
                        .build();
        stream.add(
                new InternalEvent(
                        stream.size(),
                        UUID.randomUUID(),
                        RegistryState.SCHEMA_EVENT,
                        schema.toByteString()));
    }

    private SchemaValidator validator(SchemaValidator.Mode mode) {
        return new SchemaValidator(
                mode,
                () -> isUpgradeFinished,
                cache,
                () -> new SchemaFormats(Map.of("equality", EQUALITY), 1 << 20),
                memory,
                threads);
    }

    private static List<ParsedAppend> append(String type, int schemaId, String data) {
        AppendRequest.Builder request = AppendRequest.newBuilder();
        request.addEventsBuilder()
                .setId(ByteString.copyFrom(new byte[16]))
                .setStream("s")
                .setType(type)
                .setSchemaId(schemaId)
                .setData(ByteString.copyFromUtf8(data));
        AppendLimits limits = new AppendLimits(20_000, 20_000, 10, 100, 10, 1_000, 1_000);
        return List.of(
                AppendRequestParser.parseRequest(
                        request.build().toByteArray(),
                        limits,
                        new Arrival(0, () -> 0, TraceHeaders.NONE)));
    }

    private static String outcome(SchemaValidator validator, int schemaId, String data) {
        ParsedAppend checked =
                validator
                        .check(append("T", schemaId, data), CallAccess.UNLIMITED)
                        .join()
                        .getFirst();
        Refusal refusal = checked.mismatch() == null ? checked.refusal() : checked.mismatch();
        return refusal == null ? "accepted" : refusal.code().name();
    }

    /// The appends were not submitted, so their client may repeat them at another node.
    @Test
    void aNodeThatStopsRefusesAppendsAndFreesTheirMemory() {
        register("equality", 1, "one");
        SchemaValidator validator = validator(SchemaValidator.Mode.ENFORCE);
        assertThat(outcome(validator, 1, "one")).isEqualTo("accepted");

        threads.stopPools();

        assertThat(outcome(validator, 1, "one")).isEqualTo("NOT_READY");
        assertThat(memory.tryTake(10_000)).isTrue();
    }

    @Test
    void onlyEventsWithSchemasNeedACheck() {
        register("equality", 1, "one");
        SchemaValidator enforcing = validator(SchemaValidator.Mode.ENFORCE);
        assertThat(validator(SchemaValidator.Mode.OFF).isNeeded(append("T", 1, "x"))).isFalse();
        assertThat(enforcing.isNeeded(append("Other", 0, "x")))
                .as("before the first load")
                .isTrue();
        RegistryState _ = cache.refresh().join();
        assertThat(enforcing.isNeeded(append("Other", 0, "x"))).isFalse();
        assertThat(enforcing.isNeeded(append("Other", 2, "x"))).as("an id of its own").isFalse();
        assertThat(enforcing.isNeeded(append("T", 0, "x"))).isTrue();
    }

    @Test
    void byDefaultMismatchesAreCountedUntilTheUpgradeIsFinished() {
        register("equality", 1, "one");
        SchemaValidator validator = validator(SchemaValidator.Mode.AUTO);
        isUpgradeFinished = false;
        assertThat(outcome(validator, 1, "two")).isEqualTo("accepted");
        assertThat(outcome(validator, 9, "one")).isEqualTo("accepted");
        assertThat(validator.toleratedMismatches()).isEqualTo(Map.of("T", 2L));
        assertThat(outcome(validator(SchemaValidator.Mode.ENFORCE), 1, "two"))
                .isEqualTo("SCHEMA_MISMATCH");

        isUpgradeFinished = true;
        assertThat(outcome(validator, 1, "two")).isEqualTo("SCHEMA_MISMATCH");
        assertThat(validator.toleratedMismatches()).isEmpty();
    }

    @Test
    void byDefaultANodeThatHasNeverReachedTheRegistryTakesAppendsAndKeepsTrying() {
        register("equality", 1, "one");
        SchemaValidator validator = validator(SchemaValidator.Mode.AUTO);
        hasReplica = false;
        assertThat(outcome(validator, 1, "two")).isEqualTo("accepted");
        assertThat(validator.unchecked()).isOne();

        hasReplica = true;
        assertThat(outcome(validator, 1, "two")).isEqualTo("SCHEMA_MISMATCH");
    }

    @Test
    void onlyUnknownIdsAreLookedUp() {
        SchemaValidator validator = validator(SchemaValidator.Mode.ENFORCE);
        register("equality", 1, "one");
        assertThat(outcome(validator, 2, "two")).isEqualTo("SCHEMA_MISMATCH");
        register("equality", 2, "two");
        assertThat(outcome(validator, 2, "two")).isEqualTo("accepted");
        reads.set(0);
        assertThat(outcome(validator, 0, "one")).isEqualTo("accepted");
        assertThat(outcome(validator, 0, "two")).isEqualTo("SCHEMA_MISMATCH");
        assertThat(reads).hasValue(0);
        assertThat(memory.usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"ENFORCE, SCHEMA_MISMATCH, NOT_READY", "WARN, accepted, accepted"})
    void anOutageAffectsOnlyUnknownIds(SchemaValidator.Mode mode, String wrong, String unknown) {
        SchemaValidator validator = validator(mode);
        register("equality", 1, "one");
        assertThat(outcome(validator, 1, "one")).isEqualTo("accepted");
        hasReplica = false;
        assertThat(outcome(validator, 2, "two")).isEqualTo(unknown);
        assertThat(outcome(validator, 1, "one")).isEqualTo("accepted");
        assertThat(outcome(validator, 1, "two")).isEqualTo(wrong);
        assertThat(validator)
                .returns(1L, SchemaValidator::mismatches)
                .returns(1L, SchemaValidator::unchecked);
    }

    @ParameterizedTest
    @CsvSource({"true, accepted", "false, NOT_READY"})
    void aNodeThatStartsWithoutAQuorumUsesAnyReplica(boolean isReachable, String expected) {
        register("equality", 1, "one");
        hasQuorum = false;
        hasReplica = isReachable;
        assertThat(outcome(validator(SchemaValidator.Mode.ENFORCE), 1, "one")).isEqualTo(expected);
    }

    @Test
    void schemasThatARecoveryHasLostAreForgotten() {
        SchemaValidator validator = validator(SchemaValidator.Mode.ENFORCE);
        register("equality", 1, "lost");
        assertThat(outcome(validator, 1, "lost")).isEqualTo("accepted");
        stream.clear();
        register("equality", 1, "new");
        RegistryState _ = cache.refresh().join();
        assertThat(outcome(validator, 1, "lost")).isEqualTo("SCHEMA_MISMATCH");
        assertThat(outcome(validator, 1, "new")).isEqualTo("accepted");
    }

    @Test
    void anEventThatCannotBeCheckedIsRefused() {
        SchemaValidator validator = validator(SchemaValidator.Mode.ENFORCE);
        register("equality", 1, "one");
        register("missing", 2, "two");
        assertThat(outcome(validator, 1, "")).as("the plugin fails").isEqualTo("SCHEMA_MISMATCH");
        assertThat(outcome(validator, 2, "two")).isEqualTo("NOT_READY");
        memory.take(memory.limitBytes());
        assertThat(outcome(validator, 1, "one")).isEqualTo("OVERLOADED");
    }
}
