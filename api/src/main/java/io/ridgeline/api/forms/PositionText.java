package io.ridgeline.api.forms;

import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The text of a position: `[kHASH@][CLUSTER/]PARTITION:HISTORY:SEQUENCE,…`. The hash is that of
/// the partition key whose read has returned the position. Applications store this form, so it
/// never changes.
public final class PositionText {
    private static final char CLUSTER_END = '/';
    private static final Pattern OF_KEY = Pattern.compile("k([0-9a-f]{8})@(.*)");

    private PositionText() {}

    /// {@return the position in a text, with its partitions in order}
    ///
    /// @throws IllegalArgumentException if it is something else
    public static Position parse(String given) {
        Matcher ofKey = OF_KEY.matcher(given);
        boolean isOfKey = ofKey.matches();
        String text = isOfKey ? ofKey.group(2) : given;
        Position.Builder position = Position.newBuilder();
        int clusterEnd = text.indexOf(CLUSTER_END);
        if (clusterEnd >= 0) {
            position.setClusterId(Ids.encode(UUID.fromString(text.substring(0, clusterEnd))));
        }
        String list = text.substring(clusterEnd + 1);
        SortedMap<Integer, PartitionPosition> places = new TreeMap<>();
        for (String part : list.isEmpty() ? new String[0] : list.split(",", -1)) {
            String[] numbers = part.split(":", -1);
            if (numbers.length != 3) {
                throw new IllegalArgumentException(
                        "not a position (CLUSTER/PARTITION:HISTORY:SEQUENCE,…): " + text);
            }
            PartitionPosition.Builder place =
                    PartitionPosition.newBuilder()
                            .setPartition(Integer.parseUnsignedInt(numbers[0]))
                            .setHistory(Integer.parseUnsignedInt(numbers[1]))
                            .setSequence(Long.parseLong(numbers[2]));
            if (isOfKey) {
                place.setKeyHash(HexFormat.fromHexDigits(ofKey.group(1)));
            }
            places.put(place.getPartition(), place.build());
        }
        return position.addAllPartitions(places.values()).build();
    }

    /// {@return the text of a position, with its partitions in order}
    public static String format(Position position) {
        List<PartitionPosition> places = position.getPartitionsList();
        StringBuilder head = new StringBuilder();
        if (!places.isEmpty() && places.stream().allMatch(PartitionPosition::hasKeyHash)) {
            head.append('k').append(HexFormat.of().toHexDigits(places.get(0).getKeyHash()));
            head.append('@');
        }
        if (!position.getClusterId().isEmpty()) {
            head.append(Ids.decode(position.getClusterId())).append(CLUSTER_END);
        }
        SortedMap<Integer, PartitionPosition> sorted = new TreeMap<>();
        places.forEach(place -> sorted.put(place.getPartition(), place));
        StringJoiner text = new StringJoiner(",", head, "");
        for (PartitionPosition place : sorted.values()) {
            text.add(
                    Integer.toUnsignedString(place.getPartition())
                            + ':'
                            + Integer.toUnsignedString(place.getHistory())
                            + ':'
                            + place.getSequence());
        }
        return text.toString();
    }
}
