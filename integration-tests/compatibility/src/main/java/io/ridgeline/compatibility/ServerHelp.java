package io.ridgeline.compatibility;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Describes the commands of the server of release 0.5.0 from their help, since its tree of
/// commands has only their first words. Only needed to record that release.
///
/// @param pages the main help, and the help of each command that it refers to
record ServerHelp(List<HelpPage> pages) {
    private static final Pattern REFERENCE = Pattern.compile("see (\\w+) --help");
    private static final Pattern COMMAND =
            Pattern.compile("(?m)^(?:usage:)? +ridgeline ([a-z]+(?: [a-z]+)*)(.*)$");
    private static final Pattern OPTION =
            Pattern.compile("(?m)^  (--[a-z-]+|-D)( ?[^ \\n]+)?  +(.*(?:\\n {8,}.*)*)");

    /// The first parentheses that begin with a number, a name with a digit, or a path.
    private static final Pattern DEFAULT = Pattern.compile("\\(([\\w.]*[\\d/][\\w./]*)[;)]");

    /// The help of commands that have the same options.
    record HelpPage(String text) {
        /// {@return the commands, except those that have a page of their own}
        List<String> commands() {
            return COMMAND.matcher(text)
                    .results()
                    .filter(each -> !REFERENCE.matcher(each.group(2)).find())
                    .map(each -> each.group(1))
                    .toList();
        }

        List<String> options() {
            return OPTION.matcher(text).results().map(each -> each.group(1)).toList();
        }
    }

    static ServerHelp load(Programs programs) throws IOException, InterruptedException {
        String main = programs.server(List.of("--help")).out();
        List<HelpPage> pages = new ArrayList<>(List.of(new HelpPage(main)));
        for (MatchResult reference : REFERENCE.matcher(main).results().toList()) {
            pages.add(new HelpPage(programs.server(List.of(reference.group(1), "--help")).out()));
        }
        return new ServerHelp(pages);
    }

    SortedSet<String> names() {
        SortedSet<String> names = new TreeSet<>();
        pages.forEach(page -> names.addAll(page.commands()));
        return names;
    }

    Description description() {
        Description description = new Description();
        for (HelpPage page : pages) {
            for (String command : page.commands()) {
                description.promise("ridgeline " + command, "is a command");
                if (Pattern.compile("ridgeline " + command + " [A-Z]+ ")
                        .matcher(page.text())
                        .find()) {
                    description.restrict("ridgeline " + command, "requires argument 1");
                }
                for (MatchResult option : OPTION.matcher(page.text()).results().toList()) {
                    String subject = "ridgeline " + command + " " + option.group(1);
                    description.promise(
                            subject, "is an option of arity " + (option.group(2) == null ? 0 : 1));
                    Matcher value = DEFAULT.matcher(option.group(3));
                    if (value.find()) {
                        description.promise(subject, "defaults to " + value.group(1));
                    }
                }
            }
        }
        return description;
    }
}
