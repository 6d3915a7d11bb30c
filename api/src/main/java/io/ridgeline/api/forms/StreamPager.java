package io.ridgeline.api.forms;

import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.api.v1.StreamName;
import io.ridgeline.api.v1.StreamSummary;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Fetches a page of streams in the order of their names, with as many requests as it takes.
///
/// A token is `n`, the last name, `-` and its partition key, both as UTF-8 in hexadecimal. Such
/// tokens sort like their streams. If a node has no index of names, the list continues with the
/// server's scan, whose token follows after a `/`; streams up to the name are then left out. Any
/// other token belongs to a scan from the start.
public final class StreamPager {
    private static final Pattern TOKEN = Pattern.compile("(n([0-9a-f]*)-([0-9a-f]*))(?:/(.+))?");
    private static final int LIMIT_DEFAULT = 100;

    private final Function<ListStreamsRequest, ListStreamsResponse> anyNode;
    private final ListStreamsRequest request;

    /// Creates a pager.
    ///
    /// @param anyNode sends a request to a node that accepts it
    /// @param request has the prefix and the limit
    public StreamPager(
            Function<ListStreamsRequest, ListStreamsResponse> anyNode, ListStreamsRequest request) {
        this.anyNode = anyNode;
        this.request = request;
    }

    /// {@return the streams of the page at a token, and the token of the next page}
    ///
    /// @param token empty for the first page
    public ListStreamsResponse page(String token) {
        Matcher parts = TOKEN.matcher(token);
        if (token.isEmpty()) {
            return byName("", StreamName.getDefaultInstance());
        } else if (!parts.matches()
                || parts.group(2).length() % 2 + parts.group(3).length() % 2 > 0) {
            return scan("", token);
        } else if (parts.group(4) != null) {
            return scan(parts.group(1), parts.group(4));
        }
        return byName(
                token,
                StreamName.newBuilder()
                        .setStream(text(parts.group(2)))
                        .setPartitionKey(text(parts.group(3)))
                        .build());
    }

    private ListStreamsResponse byName(String token, StreamName after) {
        // A merge between two requests can make both list a stream.
        NavigableMap<String, StreamSummary> streams = new TreeMap<>();
        String end = "";
        List<Integer> partitions = List.of();
        do {
            ListStreamsResponse part = askByName(after, partitions);
            if (!part.getByName()) {
                return partitions.isEmpty() ? scanned(token, part) : scan(token, "");
            }
            part.getStreamsList().forEach(stream -> streams.put(token(stream), stream));
            if (part.hasNextAfter()) {
                String next =
                        token(
                                part.getNextAfter().getStream(),
                                part.getNextAfter().getPartitionKey());
                end = end.isEmpty() || next.compareTo(end) < 0 ? next : end;
            }
            partitions = part.getOtherPartitionsList();
        } while (!partitions.isEmpty());
        if (!end.isEmpty()) {
            streams.tailMap(end, false).clear();
        }
        while (streams.size() > (request.getLimit() == 0 ? LIMIT_DEFAULT : request.getLimit())) {
            streams.pollLastEntry();
            end = streams.lastKey();
        }
        return pageOf(List.copyOf(streams.values()), end);
    }

    private ListStreamsResponse askByName(StreamName after, List<Integer> partitions) {
        ListStreamsRequest.Builder part = request.toBuilder();
        part.getByNameBuilder().setAfter(after).addAllPartitions(partitions);
        if (!partitions.isEmpty()) {
            // A node that scans would otherwise refer to the nodes of partition 0, and they to it.
            part.setPageToken(partitions.get(0) + ":0");
        }
        return anyNode.apply(part.build());
    }

    private ListStreamsResponse scan(String listedThrough, String serverToken) {
        return scanned(
                listedThrough,
                anyNode.apply(request.toBuilder().setPageToken(serverToken).build()));
    }

    /// @param listedThrough the token of the last stream that was listed by name; empty for none
    private static ListStreamsResponse scanned(String listedThrough, ListStreamsResponse page) {
        String next = page.getNextPageToken();
        return pageOf(
                page.getStreamsList().stream()
                        .filter(stream -> token(stream).compareTo(listedThrough) > 0)
                        .toList(),
                next.isEmpty() || listedThrough.isEmpty() ? next : listedThrough + "/" + next);
    }

    private static String token(StreamSummary stream) {
        return token(stream.getStream(), stream.getPartitionKey());
    }

    private static String token(String stream, String partitionKey) {
        return "n" + hex(stream) + "-" + hex(partitionKey);
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    private static String text(String hex) {
        return new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
    }

    private static ListStreamsResponse pageOf(List<StreamSummary> streams, String nextPageToken) {
        return ListStreamsResponse.newBuilder()
                .addAllStreams(streams)
                .setNextPageToken(nextPageToken)
                .build();
    }
}
