package io.ridgeline.cli.group;

import io.ridgeline.cli.events.EventPrinter;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        description = "Join an existing group, and print its events or run a command for each.",
        showEndOfOptionsDelimiterInUsageHelp = true,
        footer = {
            "",
            "An event is acknowledged once it is printed, or once COMMAND has exited with 0. After any other exit code, it is retried, and then its stream is parked, with the end of the standard error as the reason.",
            "",
            "COMMAND runs without a shell. It gets the event as a line of JSON on standard input, and these variables: RIDGELINE_GROUP, RIDGELINE_EVENT_ID, RIDGELINE_EVENT_STREAM, RIDGELINE_EVENT_VERSION, RIDGELINE_EVENT_TYPE, RIDGELINE_EVENT_ORDINAL, RIDGELINE_ATTEMPT, RIDGELINE_GENERATION and RIDGELINE_REPLAY.",
            "",
            "If the output is closed, or COMMAND cannot be started, the member ends, and its event goes to another one. After SIGINT or SIGTERM, running commands have 20 seconds to finish."
        })
final class ConsumeCommand extends MemberCommand {
    @Parameters(
            index = "1..*",
            paramLabel = "COMMAND",
            description = "After --: a program and its arguments, to run for each event.")
    List<String> command = new ArrayList<>();

    private volatile @Nullable EventProgram program;

    @Override
    void prepare() {
        if (!command.isEmpty()
                && !spec.root().commandLine().getParseResult().originalArgs().contains("--")) {
            throw usage("put -- before the command '" + command.getFirst() + "'");
        } else if (concurrency > 1 && command.isEmpty()) {
            throw usage("--concurrency needs a command after --");
        }
    }

    @Override
    GroupMember start(Group group, GroupStatus status) {
        if (command.isEmpty()) {
            return startPrinting(group);
        }
        EventProgram each = new EventProgram(command, name, terminal(), signalled);
        program = each;
        return group.start((event, delivery) -> handle(1, () -> each.run(event, delivery)));
    }

    @Override
    void abort() {
        EventProgram running = program;
        if (running != null) {
            running.kill();
        }
    }

    private GroupMember startPrinting(Group group) {
        EventPrinter printer = new EventPrinter(terminal(), common.json);
        // A batch is acknowledged as a whole, so it could exceed the count.
        return count == Long.MAX_VALUE
                ? group.startBatches((events, _) -> print(printer, events))
                : group.start(event -> print(printer, List.of(event)));
    }

    private void print(EventPrinter printer, List<RecordedEvent> events) throws Exception {
        handle(
                events.size(),
                () -> {
                    events.forEach(printer::print);
                    printer.flush();
                });
    }
}
