package io.ridgeline.api.forms;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.api.v1.StreamName;
import io.ridgeline.api.v1.StreamSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Lists the streams of three nodes with one partition each, whose pages end at random.
class StreamPagerTest {
    private static final int PARTITIONS = 3;
    private static final int LIMIT = 5;

    /// In order. Some names begin with others.
    private static final List<StreamSummary> STREAMS =
            IntStream.range(0, 120)
                    .mapToObj(Integer::toString)
                    .sorted()
                    .map(name ->
                            StreamSummary.newBuilder()
                                    .setStream(name)
                                    .setPartitionKey("k")
                                    .setPartition(Integer.parseInt(name) % 7 % PARTITIONS)
                                    .build())
                    .toList();

    private static final List<String> NAMES =
            STREAMS.stream().map(StreamSummary::getStream).toList();

    private final Random random = new Random(1);

    /// The number of requests before the nodes lose their index.
    private int indexedRequests = Integer.MAX_VALUE;

    private ListStreamsResponse answer(ListStreamsRequest request) {
        return request.hasByName() && indexedRequests-- > 0
                ? byName(request.getByName())
                : scan(request);
    }

    private ListStreamsResponse byName(ListStreamsRequest.ByName request) {
        List<Integer> others =
                new ArrayList<>(
                        request.getPartitionsCount() == 0
                                ? List.of(0, 1, 2)
                                : request.getPartitionsList());
        int own = others.remove(/* index */ random.nextInt(others.size()));
        List<StreamSummary> rest =
                ofPartition(own).stream()
                        .filter(each ->
                                each.getStream().compareTo(request.getAfter().getStream()) > 0)
                        .toList();
        int count = Math.min(rest.size(), 1 + random.nextInt(LIMIT));
        ListStreamsResponse.Builder page =
                ListStreamsResponse.newBuilder()
                        .setByName(true)
                        .addAllStreams(rest.subList(0, count))
                        .addAllOtherPartitions(others);
        if (count < rest.size()) {
            page.setNextAfter(
                    StreamName.newBuilder()
                            .setStream(rest.get(count - 1).getStream())
                            .setPartitionKey("k"));
        }
        return page.build();
    }

    private static ListStreamsResponse scan(ListStreamsRequest request) {
        String[] token =
                (request.getPageToken().isEmpty() ? "0:0" : request.getPageToken()).split(":", -1);
        int partition = Integer.parseInt(token[0]);
        int from = Integer.parseInt(token[1]);
        List<StreamSummary> all = ofPartition(partition);
        int end = Math.min(all.size(), from + LIMIT);
        String nextPartition = partition + 1 < PARTITIONS ? (partition + 1) + ":0" : "";
        return ListStreamsResponse.newBuilder()
                .addAllStreams(all.subList(from, end))
                .setNextPageToken(end < all.size() ? partition + ":" + end : nextPartition)
                .build();
    }

    private static List<StreamSummary> ofPartition(int partition) {
        return STREAMS.stream().filter(each -> each.getPartition() == partition).toList();
    }

    private List<String> list() {
        StreamPager pager =
                new StreamPager(
                        this::answer, ListStreamsRequest.newBuilder().setLimit(LIMIT).build());
        List<String> names = new ArrayList<>();
        String token = "";
        do {
            ListStreamsResponse page = pager.page(token);
            assertThat(page.getStreamsList()).hasSizeLessThanOrEqualTo(LIMIT);
            page.getStreamsList().forEach(each -> names.add(each.getStream()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return names;
    }

    @Test
    void nodesAreMergedInTheOrderOfTheNames() {
        for (int i = 0; i < 20; i++) {
            assertThat(list()).isEqualTo(NAMES);
        }
    }

    @Test
    void eachStreamIsListedOnceWheneverANodeWithoutAnIndexAnswers() {
        for (int requests = 0; requests < 30; requests++) {
            indexedRequests = requests;
            assertThat(list()).containsExactlyInAnyOrderElementsOf(NAMES);
        }
    }
}
