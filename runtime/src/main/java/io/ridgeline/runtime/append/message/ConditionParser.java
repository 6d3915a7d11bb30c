package io.ridgeline.runtime.append.message;

import static io.ridgeline.api.v1.AppendCondition.NO_MATCH_FIELD_NUMBER;
import static io.ridgeline.api.v1.AppendCondition.TIMERS_SUPPORTED_FIELD_NUMBER;
import static io.ridgeline.api.v1.QueryCondition.AFTER_FIELD_NUMBER;
import static io.ridgeline.api.v1.QueryCondition.CLUSTER_ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.QueryCondition.QUERY_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.ANY_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.EMPTY_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.EXACT_VERSION_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.NOT_EMPTY_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.NO_STREAM_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.STREAM_EXISTS_FIELD_NUMBER;
import static io.ridgeline.api.v1.StreamCondition.STREAM_FIELD_NUMBER;
import static io.ridgeline.runtime.refusal.RefusedException.invalid;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.KeyHashes;
import io.ridgeline.runtime.wire.NameParser;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Parses the conditions of one append. Unknown fields are refused: if they were skipped, the
/// append could succeed although its conditions do not hold.
final class ConditionParser {
    /// The size of a condition without its names.
    private static final int CONDITION_BYTES = 32;

    private final ProtoReader in;
    private final NameParser names;
    private final QueryParser queryParser;
    private final List<StreamExpectation> expectations = new ArrayList<>();
    private final List<QueryCondition> queries = new ArrayList<>();
    private final List<Integer> keyHashes = new ArrayList<>(0);
    private long queryBytes;
    private @Nullable UUID cluster;

    /// A condition without its partition key, which may follow later in the message.
    private record StreamExpectation(String stream, Expectation expect) {}

    ConditionParser(ProtoReader in, NameParser names) {
        this.in = in;
        this.names = names;
        this.queryParser = new QueryParser(in, names);
    }

    /// Parses the `AppendCondition` in the current field.
    void parse() {
        int request = in.enter();
        if (in.remaining() == 0) {
            throw invalid("conditions", "contains one without a kind");
        }
        for (int field = in.field(); field != 0; field = in.field()) {
            if (expectations.size() + queries.size() == AppendLimits.CONDITIONS_MAX) {
                throw invalid("conditions", "has more than " + AppendLimits.CONDITIONS_MAX);
            }
            switch (field) {
                case io.ridgeline.api.v1.AppendCondition.STREAM_FIELD_NUMBER -> {
                    int outer = in.enter();
                    expectations.add(parseStreamCondition());
                    in.leave(outer);
                }
                case NO_MATCH_FIELD_NUMBER -> {
                    int outer = in.enter();
                    queries.add(parseQueryCondition());
                    in.leave(outer);
                }
                case TIMERS_SUPPORTED_FIELD_NUMBER -> in.skip();
                default -> throw invalid("conditions", "this server does not know kind " + field);
            }
        }
        in.leave(request);
    }

    /// Adds the condition that a stream has a number of notices of erasures. It is checked first.
    void expectNotices(String stream, long count) {
        if (count < 0) {
            throw invalid("erasure_notices", "above 2^63");
        }
        expectations.addFirst(
                new StreamExpectation(NoticeStreams.of(stream), Expectation.nextVersion(count)));
    }

    /// Adds the condition that no trim has deleted a version of a stream.
    void expectNotTrimmed(String stream, long version) {
        if (version < 0) {
            throw invalid("first_version", "above 2^63");
        }
        expectations.add(new StreamExpectation(stream, new Expectation.NotTrimmed(version)));
    }

    /// Adds the condition that a stream has no more than a number of skipped events.
    void expectSkippedAtMost(String stream, long count) {
        if (count < 0) {
            throw invalid("skipped_events", "above 2^63");
        }
        expectations.add(new StreamExpectation(stream, new Expectation.SkippedAtMost(count)));
    }

    /// {@return all conditions, the cheap ones first}
    List<AppendCondition> conditions(String partitionKey) {
        if (keyHashes.stream().anyMatch(hash -> hash != KeyHashes.of(partitionKey))) {
            throw RefusedException.of(
                    ErrorCode.POSITION_INVALID,
                    "the position of the condition is from a read of another partition key than \"%s\"; give the append the partition key of the read"
                            .formatted(partitionKey));
        }
        List<AppendCondition> all = new ArrayList<>(expectations.size() + queries.size());
        for (StreamExpectation each : expectations) {
            all.add(new StreamCondition(new StreamKey(partitionKey, each.stream()), each.expect()));
        }
        all.addAll(queries);
        return all;
    }

    /// {@return an upper limit for the size of the conditions when they are forwarded}
    long bytes(String partitionKey) {
        long bytes = queryBytes;
        for (StreamExpectation each : expectations) {
            // A character has at most three bytes in UTF-8.
            bytes += CONDITION_BYTES + 3L * (partitionKey.length() + each.stream().length());
        }
        return bytes;
    }

    /// {@return the cluster that the positions are from; null if none is named}
    @Nullable UUID cluster() {
        return cluster;
    }

    private QueryCondition parseQueryCondition() {
        queryBytes += CONDITION_BYTES + in.remaining();
        Query query = Query.ALL;
        PartitionPosition after = null;
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case QUERY_FIELD_NUMBER -> {
                    int outer = in.enter();
                    query = queryParser.parse();
                    in.leave(outer);
                }
                case AFTER_FIELD_NUMBER -> after = parsePosition();
                case CLUSTER_ID_FIELD_NUMBER -> parseCluster();
                default ->
                        throw invalid(
                                "conditions.no_match", "this server does not know field " + field);
            }
        }
        return new QueryCondition(query, after);
    }

    private PartitionPosition parsePosition() {
        try {
            var position = io.ridgeline.api.v1.PartitionPosition.parseFrom(in.bytes());
            if (position.getSequence() < -1) {
                throw invalid("conditions.no_match.after.sequence", "is below -1");
            }
            if (position.hasKeyHash()) {
                keyHashes.add(position.getKeyHash());
            }
            return new PartitionPosition(
                    new PartitionId(position.getPartition()),
                    position.getHistory(),
                    position.getSequence());
        } catch (InvalidProtocolBufferException e) {
            throw invalid("conditions.no_match.after", "cannot be parsed: " + e.getMessage());
        }
    }

    private void parseCluster() {
        String field = "conditions.no_match.cluster_id";
        ByteBuffer bytes = in.bytes();
        if (!bytes.hasRemaining()) {
            return;
        }
        UUID id = Uuids.parse(field, bytes);
        if (cluster != null && !cluster.equals(id)) {
            throw invalid(field, "differs between the conditions");
        }
        cluster = id;
    }

    private StreamExpectation parseStreamCondition() {
        String stream = "";
        Expectation expect = null;
        for (int field = in.field(); field != 0; field = in.field()) {
            switch (field) {
                case STREAM_FIELD_NUMBER -> stream = names.streamName("conditions.stream.stream");
                case ANY_FIELD_NUMBER -> expect = skipField(new Expectation.Any());
                case NO_STREAM_FIELD_NUMBER -> expect = skipField(new Expectation.NoStream());
                case STREAM_EXISTS_FIELD_NUMBER ->
                        expect = skipField(new Expectation.StreamExists());
                case EMPTY_FIELD_NUMBER -> expect = skipField(new Expectation.Empty());
                case NOT_EMPTY_FIELD_NUMBER -> expect = skipField(new Expectation.NotEmpty());
                case EXACT_VERSION_FIELD_NUMBER -> {
                    long version = in.number();
                    if (version < 0) {
                        throw invalid("conditions.stream.exact_version", "above 2^63");
                    }
                    expect = new Expectation.ExactVersion(version);
                }
                default ->
                        throw invalid(
                                "conditions.stream", "this server does not know field " + field);
            }
        }
        if (stream.isEmpty()) {
            throw invalid("conditions.stream.stream", "is empty");
        }
        if (expect == null) {
            throw invalid("conditions.stream", "has no expectation for stream \"" + stream + "\"");
        }
        return new StreamExpectation(stream, expect);
    }

    private Expectation skipField(Expectation expectation) {
        in.skip();
        return expectation;
    }
}
