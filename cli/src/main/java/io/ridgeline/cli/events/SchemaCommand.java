package io.ridgeline.cli.events;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.InputFiles;
import io.ridgeline.cli.command.MonitoringCommand;
import io.ridgeline.cli.command.Prefix;
import io.ridgeline.cli.output.Style;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.server.CommonOptions;
import io.ridgeline.client.Compatibility;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Schemas;
import io.ridgeline.input.Encodings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "schema",
        description = "Register, check and list the schemas of event types.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {"", "Once a type has a schema, nodes refuse its events unless they match."},
        subcommands = {
            SchemaCommand.Register.class,
            SchemaCommand.Check.class,
            SchemaCommand.ListAll.class,
            SchemaCommand.Show.class,
            SchemaCommand.Rules.class,
            SchemaCommand.Resume.class
        })
public final class SchemaCommand {
    @Mixin CommonOptions common = new CommonOptions();

    /// A command that sends the schema in a file.
    abstract static class WithFile extends MonitoringCommand {
        private static final Map<String, String> FORMATS_BY_EXTENSION =
                Map.of(
                        "json", "json-schema",
                        "avsc", "avro",
                        "desc", "protobuf",
                        "binpb", "protobuf",
                        "pb", "protobuf");

        @Parameters(index = "0", paramLabel = "TYPE", description = "The event type.")
        String type = "";

        @Parameters(
                index = "1",
                paramLabel = "FILE",
                description = "The schema; - for standard input.")
        String file = "";

        @Option(
                names = "--format",
                paramLabel = "F",
                description =
                        "json-schema, avro, protobuf, or another plugin (default: by the extension .json, .avsc, .desc, .binpb or .pb).")
        @Nullable String format;

        @Option(
                names = "--message",
                paramLabel = "NAME",
                description = "For protobuf: the full name of the event's message.")
        String messageName = "";

        @Option(
                names = "--schema-id",
                paramLabel = "N",
                description = "Fail unless the schema has or gets this id.")
        int schemaId;

        final SchemaDefinition definition() {
            String extension = file.substring(file.lastIndexOf('.') + 1);
            String chosen = format == null ? FORMATS_BY_EXTENSION.get(extension) : format;
            if (chosen == null) {
                throw usage(
                        extension.equals("proto")
                                ? "compile the file first: protoc --include_imports --descriptor_set_out=schema.desc "
                                        + file
                                : "--format is needed for '"
                                        + file
                                        + "': json-schema, avro or protobuf");
            }
            try {
                byte[] content =
                        file.equals("-")
                                ? terminal().in().readAllBytes()
                                : InputFiles.bytes(Path.of(file));
                boolean isJson = chosen.equals("json-schema") || chosen.equals("avro");
                return SchemaDefinition.of(
                        chosen, isJson ? asPlainUtf8(content) : content, messageName);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /// {@return text without a byte order mark, however Windows has saved it}
        private static byte[] asPlainUtf8(byte[] content) {
            try {
                return Encodings.decode(ByteBuffer.wrap(content)).getBytes(StandardCharsets.UTF_8);
            } catch (CharacterCodingException _) {
                // The node names the place of the mistake.
                return content;
            }
        }

        /// @param verdict the first words for a new schema
        final void print(Schemas.Registration result, String verdict) {
            if (common.json) {
                printJson(
                        new JsonFields()
                                .put("duplicate", result.isDuplicate())
                                .put("schemaId", result.schemaId())
                                .put("type", type));
                return;
            }
            Style style = terminal().outStyle();
            String label = style.good(result.isDuplicate() ? "already registered: " : verdict);
            printLine(label + "schema " + result.schemaId() + " of " + style.name(type));
        }
    }

    @Command(
            name = "register",
            description = "Add a schema to an event type.",
            footer = {
                "",
                "Schemas cannot be changed or deleted. Registering the same file again changes nothing."
            })
    static final class Register extends WithFile {
        @Override
        protected void run(RidgelineClient client) {
            print(client.schemas().register(type, schemaId, definition()), "registered: ");
        }
    }

    @Command(
            name = "check",
            description = "Check that a schema is valid and compatible, without registering it.")
    static final class Check extends WithFile {
        @Override
        protected void run(RidgelineClient client) {
            print(client.schemas().check(type, schemaId, definition()), "compatible: would be ");
        }
    }

    @Command(name = "list", description = "Print the registered schemas.")
    static final class ListAll extends MonitoringCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "TYPE",
                description = "Only those of this event type.")
        String type = "";

        @Override
        protected void run(RidgelineClient client) {
            List<Schemas.Summary> schemas = client.schemas().list(type);
            Table table = new Table("type", "id", "format", "message", "registered");
            for (Schemas.Summary each : schemas) {
                String registered = each.registered().truncatedTo(ChronoUnit.SECONDS).toString();
                table.row(
                        each.type(),
                        each.schemaId(),
                        each.format(),
                        each.messageName(),
                        registered);
                if (common.json) {
                    printJson(
                            new JsonFields()
                                    .put("format", each.format())
                                    .put("messageName", each.messageName())
                                    .put("registered", registered)
                                    .put("schemaId", each.schemaId())
                                    .put("type", each.type()));
                }
            }
            if (common.json) {
                return;
            } else if (schemas.isEmpty()) {
                printLine("no schemas; add one with 'ridgeline schema register'");
            } else {
                terminal().print(table);
            }
        }
    }

    @Command(name = "show", description = "Print a schema exactly as it was registered.")
    static final class Show extends MonitoringCommand {
        @Parameters(index = "0", paramLabel = "TYPE", description = "The event type.")
        String type = "";

        @Parameters(index = "1", paramLabel = "ID", description = "The id of the schema.")
        int schemaId;

        @Override
        protected void run(RidgelineClient client) {
            SchemaDefinition definition = client.schemas().get(type, schemaId);
            if (common.json) {
                printJson(
                        new JsonFields()
                                .put(
                                        "definitionBase64",
                                        Base64.getEncoder().encodeToString(definition.bytes()))
                                .put("format", definition.format())
                                .put("messageName", definition.messageName()));
                return;
            }
            try {
                terminal().out().write(definition.bytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Command(
            name = "compatibility",
            description = "Print the rules for new schemas, or change one.",
            footer = {"", "The rule for a type comes first, then that with the longest prefix."})
    static final class Rules extends MonitoringCommand {
        private static final String INHERIT = "inherit";

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "TYPES",
                converter = Converters.Prefixes.class,
                description = "An event type, or a prefix such as 'Order*'.")
        @Nullable Prefix given;

        @Option(names = "--prefix", description = "TYPES is a prefix, also without a *.")
        boolean isPrefix;

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "RULE",
                description =
                        "none, backward, forward or full; the last three also with -transitive. inherit removes the rule.")
        String rule = "";

        @Override
        protected void run(RidgelineClient client) {
            String types =
                    given == null ? null : isPrefix ? given.withoutStar() + "*" : given.text();
            if (types != null && rule.equals(INHERIT)) {
                client.schemas().removeCompatibility(types);
            } else if (types != null) {
                client.schemas().setCompatibility(types, compatibility());
                warnIfMeantAsPrefix(client, types);
            }
            Table table = new Table("types", "compatibility");
            client.schemas()
                    .rules()
                    .forEach((each, compatibility) -> {
                        table.row(each, nameOf(compatibility));
                        if (common.json) {
                            printJson(
                                    new JsonFields()
                                            .put("compatibility", nameOf(compatibility))
                                            .put("types", each));
                        }
                    });
            if (!common.json) {
                terminal().print(table);
            }
        }

        private void warnIfMeantAsPrefix(RidgelineClient client, String type) {
            if (Prefixes.hasStar(type)) {
                return;
            }
            List<String> known =
                    client.schemas().list("").stream().map(Schemas.Summary::type).toList();
            if (!known.contains(type)
                    && (type.matches(".*[-._/:]")
                            || known.stream().anyMatch(each -> each.startsWith(type)))) {
                terminal()
                        .warn(
                                "NOT_A_PREFIX",
                                "the rule is only for the type '%s', which has no schema; for all types that begin with it, write '%s*' or add --prefix"
                                        .formatted(type, type));
            }
        }

        private Compatibility compatibility() {
            List<String> names = Stream.of(Compatibility.values()).map(Rules::nameOf).toList();
            if (!names.contains(rule)) {
                throw usage(
                        "RULE must be %s or %s: '%s'"
                                .formatted(String.join(", ", names), INHERIT, rule));
            }
            return Compatibility.valueOf(rule.toUpperCase(Locale.ROOT).replace('-', '_'));
        }

        private static String nameOf(Compatibility compatibility) {
            return compatibility.name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    @Command(
            name = "resume",
            description = "Accept the registry as it is after damage.",
            footer = {"", "First register the lost schemas again, with --schema-id."})
    static final class Resume extends MonitoringCommand {
        @Override
        protected void run(RidgelineClient client) {
            boolean isChanged = client.schemas().resume();
            print(
                    isChanged ? "resumed" : "unchanged",
                    isChanged ? "the registry assigns ids again" : "the registry is not damaged",
                    new JsonFields().put("changed", isChanged));
        }
    }
}
