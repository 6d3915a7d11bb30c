package io.ridgeline.kafka;

import java.util.Map;
import java.util.TreeMap;

/// The settings of connectors in tests.
final class Connectors {
    private Connectors() {}

    /// {@return settings that send the streams with the prefix `NAME-` to the topic NAME}
    ///
    /// @param further keys and values in turns
    static Map<String, String> settings(String name, String servers, String... further) {
        Map<String, String> settings =
                new TreeMap<>(
                        Map.of(
                                "name",
                                name,
                                "connector.class",
                                RidgelineSourceConnector.class.getName(),
                                "key.converter",
                                "org.apache.kafka.connect.storage.StringConverter",
                                "value.converter",
                                "org.apache.kafka.connect.converters.ByteArrayConverter",
                                Settings.SERVERS,
                                servers,
                                Settings.STREAM_PREFIXES,
                                name + "-*",
                                Settings.TOPIC,
                                name));
        for (int i = 0; i < further.length; i += 2) {
            settings.put(further[i], further[i + 1]);
        }
        return settings;
    }
}
