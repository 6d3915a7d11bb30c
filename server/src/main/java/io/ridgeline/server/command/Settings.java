package io.ridgeline.server.command;

import io.ridgeline.cli.server.Setting;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Converts the options that set configuration keys.
public final class Settings {
    private static final List<String> PORT_OPTIONS = List.of("--port", "--management-port");
    private static final Pattern PORT = Pattern.compile("\\d{1,5}");

    private Settings() {}

    /// {@return the keys, each with its last value}
    ///
    /// @throws UsageException if a value is not valid
    public static SortedMap<String, String> properties(List<Setting> settings) {
        SortedMap<String, String> properties = new TreeMap<>();
        for (Setting each : settings) {
            String value = each.value();
            if (each.option().equals("-D")) {
                int equals = value.indexOf('=');
                if (equals < 1) {
                    throw new UsageException("-D" + value + ": expected -Dkey=value");
                }
                properties.put(value.substring(0, equals), value.substring(equals + 1));
            } else if (PORT_OPTIONS.contains(each.option()) && !PORT.matcher(value).matches()) {
                throw new UsageException(
                        each.option() + " " + value + ": expected a number from 0 to 65535");
            } else {
                properties.put(each.option().replace("--", "ridgeline."), value);
            }
        }
        return properties;
    }
}
