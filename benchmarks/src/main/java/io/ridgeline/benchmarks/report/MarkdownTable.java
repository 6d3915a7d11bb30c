package io.ridgeline.benchmarks.report;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A table that a benchmark has printed in Markdown.
record MarkdownTable(List<String> header, List<List<String>> rows) {
    private static final Pattern NUMBER = Pattern.compile("^\\**(\\d[\\d,]*(?:\\.\\d+)?)");

    /// {@return the first table in a text}
    ///
    /// @throws IllegalArgumentException if it has no rows, as after a benchmark that failed
    static MarkdownTable parse(String text) {
        List<List<String>> lines =
                text.lines()
                        .dropWhile(line -> !line.startsWith("|"))
                        .takeWhile(line -> line.startsWith("|"))
                        .map(MarkdownTable::cells)
                        .toList();
        if (lines.size() < 3) {
            throw new IllegalArgumentException("no table in: " + text);
        }
        return new MarkdownTable(lines.getFirst(), lines.subList(2, lines.size()));
    }

    private static List<String> cells(String line) {
        return Stream.of(line.substring(1, line.lastIndexOf('|')).split("\\|", -1))
                .map(String::strip)
                .toList();
    }

    /// {@return the number with which a cell begins, such as 1250.5 for `**1,250.5** ms`}
    static OptionalDouble number(String cell) {
        Matcher matcher = NUMBER.matcher(cell);
        return matcher.find()
                ? OptionalDouble.of(Double.parseDouble(matcher.group(1).replace(",", "")))
                : OptionalDouble.empty();
    }

    String cell(List<String> row, String column) {
        int index = header.indexOf(column);
        if (index < 0) {
            throw new IllegalArgumentException("no column '" + column + "' in " + header);
        }
        return row.get(index);
    }

    /// {@return this table without a column, if it has that}
    MarkdownTable without(String column) {
        int index = header.indexOf(column);
        return index < 0
                ? this
                : new MarkdownTable(
                        without(header, index),
                        rows.stream().map(row -> without(row, index)).toList());
    }

    private static List<String> without(List<String> cells, int index) {
        List<String> rest = new ArrayList<>(cells);
        rest.remove(index);
        return rest;
    }

    String toMarkdown() {
        return Stream.concat(
                        Stream.of(header, Collections.nCopies(header.size(), "---")), rows.stream())
                .map(cells -> ("| " + String.join(" | ", cells) + " |\n").replace("|  |", "| |"))
                .collect(Collectors.joining());
    }
}
