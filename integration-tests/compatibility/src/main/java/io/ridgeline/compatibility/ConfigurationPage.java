package io.ridgeline.compatibility;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// Generates the reference of all configuration keys. The descriptions are the Javadoc of
/// `RidgelineConfig`, and those that the bundled plugins declare.
final class ConfigurationPage {
    static final String PATH = "docs/reference/configuration.md";

    private static final String EXPERTS_HEADING = "\n## Experts' settings\n";
    private static final String EXPERTS_INTRODUCTION =
            """

            These keys are for tuning and for tests. **Any release can change or remove them**, so leave them unset unless a measurement
            shows that you need one, and check them before each upgrade.
            """;
    private static final String TABLE_HEAD = "\n| key | default | meaning |\n| --- | --- | --- |\n";
    private static final Pattern KEY_IN_ROW = Pattern.compile("(?m)^\\| `(.*?)`");
    private static final int DESCRIPTION_WORDS_MIN = 3;
    private static final String RUNTIME = "io.ridgeline.runtime.";
    private static final String MAPPING =
            "runtime/src/main/java/io/ridgeline/runtime/config/RidgelineConfig.java";
    private static final String INTRODUCTION =
            """
            # Configuration

            `ridgeline config show` prints every key with its value and its source. A node starts without any configuration.
            It reads these sources, of which a later one wins:

            1. the file `conf/ridgeline.properties`, or that of `--config FILE`
            2. environment variables: the key in capitals, with `_` in place of `.` and `-`, as in `RIDGELINE_MANAGEMENT_PORT`
            3. the [command line](commands.md#server-commands): `-Dkey=value`, and options such as `--port`

            The keys for tuning are at the end, as [experts' settings](#experts-settings).

            An unknown key or an invalid value stops the start, with a suggestion. Write durations as `250ms`, `2s`, `5m`, `1h30m` or `7d`,
            sizes as `64K`, `16Mi`, `16MB` or `1.5G` (all powers of 1024), and switches as `true` or `false`.

            Files may be in UTF-8, or in UTF-16 with a byte order mark. A comment needs a line of its own: in `ridgeline.data=/srv/events # SSD`,
            it is part of the folder's name. The node warns of such a value, and of one with quotes or a trailing space, and creates no data folder
            of such a name. Switches ignore all three.

            ## Variables of the `ridgeline` script

            | variable | default | meaning |
            | --- | --- | --- |
            | `RIDGELINE_HEAP` | `256m` | The heap of a node. |
            | `RIDGELINE_JAVA_OPTS` |  | More options for the JVM, separated by spaces. |
            | `RIDGELINE_EXECUTABLE` |  | A native executable of the server, which runs nodes instead of a JVM. |
            | `RIDGELINE_BUILD` |  | In a checkout, `always` builds before every command. |
            | `RIDGELINE_CACHES` | `background` | How missing [start-up caches](installation.md#start-up-caches) are created: `background`, `wait` or `off`. |
            | `RIDGELINE_SERVER` | `localhost:8080` | The addresses that client commands connect to, separated by commas. |
            | `RIDGELINE_CA` |  | The file, in PEM, of the authority by which client commands verify servers. |
            | `RIDGELINE_TOKEN` |  | The token with which client commands log in. |
            | `RIDGELINE_BACKUP_KEY` |  | The key of [encrypted backups](../operating/backup.md#encrypt). |
            """;

    private final SortedMap<String, String> defaults;
    private final SortedMap<String, String> descriptions = new TreeMap<>();
    private final SortedMap<String, String> pluginPrefixes = new TreeMap<>();
    private final Set<String> experts = new TreeSet<>();

    /// @param defaults the keys that a node lists, with their defaults
    ConfigurationPage(Checkout checkout, SortedMap<String, String> defaults)
            throws IOException, ReflectiveOperationException {
        this.defaults = defaults;
        Path mapping = checkout.resolve(MAPPING);
        for (MappedKeys.Key key : MappedKeys.in(new JavaSources(List.of(mapping)))) {
            descriptions.put(key.name(), key.description());
            if (key.isExpert()) {
                experts.add(key.name());
            }
        }
        // The libraries of the server must not mix with those of the CLI.
        try (URLClassLoader server =
                new URLClassLoader(
                        new URL[] {checkout.serverJar().toUri().toURL()},
                        ClassLoader.getPlatformClassLoader())) {
            addPlugins(server);
        }
    }

    private void addPlugins(ClassLoader server) throws ReflectiveOperationException {
        for (Object kind : server.loadClass(RUNTIME + "provider.ProviderKind").getEnumConstants()) {
            for (Object provider : ServiceLoader.load((Class<?>) call(kind, "contract"), server)) {
                String prefix = "ridgeline." + call(kind, "key") + "." + call(provider, "id");
                for (Object key : (List<?>) call(provider, "keys")) {
                    String name = prefix + "." + call(key, "name");
                    descriptions.put(name, call(key, "description").toString());
                    pluginPrefixes.put(name, prefix);
                    if ((Boolean) call(key, "isExpert")) {
                        experts.add(name);
                    }
                }
            }
        }
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }

    /// {@return the keys that have no description of at least a short sentence}
    List<String> undescribedKeys() {
        return defaults.keySet().stream()
                .filter(key -> description(key).split(" ", -1).length < DESCRIPTION_WORDS_MIN)
                .toList();
    }

    String generate() {
        SortedMap<String, StringBuilder> tables = new TreeMap<>();
        StringBuilder expertRows = new StringBuilder();
        defaults.forEach((key, value) -> {
            StringBuilder rows =
                    experts.contains(key)
                            ? expertRows
                            : tables.computeIfAbsent(group(key), _ -> new StringBuilder());
            rows.append(
                    Markdown.row(
                            "`" + key + "`",
                            value.isEmpty() ? "" : "`" + value + "`",
                            Markdown.escape(description(key))));
        });
        StringBuilder page = new StringBuilder(Markdown.GENERATED + INTRODUCTION);
        tables.forEach((group, rows) ->
                page.append("\n## ")
                        .append(group.equals("ridgeline") ? "Node and cluster" : "`" + group + "`")
                        .append('\n')
                        .append(TABLE_HEAD)
                        .append(rows));
        return page + EXPERTS_HEADING + EXPERTS_INTRODUCTION + TABLE_HEAD + expertRows;
    }

    /// {@return the keys that the page of a release lists as experts' settings}
    static List<String> expertKeys(String page) {
        int heading = page.indexOf(EXPERTS_HEADING);
        return KEY_IN_ROW
                .matcher(heading < 0 ? "" : page.substring(heading))
                .results()
                .map(row -> row.group(1))
                .toList();
    }

    private String description(String key) {
        return descriptions.getOrDefault(key, "");
    }

    /// {@return the prefix of the key's plugin, or else its first two parts if it has more}
    private String group(String key) {
        int secondDot = key.indexOf('.', key.indexOf('.') + 1);
        return pluginPrefixes.getOrDefault(
                key, secondDot < 0 ? "ridgeline" : key.substring(0, secondDot));
    }
}
