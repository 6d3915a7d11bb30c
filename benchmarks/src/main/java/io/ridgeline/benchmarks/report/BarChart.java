package io.ridgeline.benchmarks.report;

import com.google.errorprone.annotations.FormatMethod;
import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;

/// Draws columns of a [MarkdownTable] as horizontal bars in SVG. The figures stay in the table.
///
/// @param detail the column that tells rows with the same first cell apart; empty for none
/// @param series the columns that get a bar in each row
record BarChart(String title, Scale scale, String detail, List<String> series) {
    private static final List<String> COLOURS = List.of("#0072b2", "#e69f00", "#009e73");
    private static final int WIDTH = 860;
    private static final int LEFT = 380;
    private static final int PLOT = WIDTH - LEFT - 30;
    private static final int TOP = 56;
    private static final int BAR = 12;
    private static final int GAP = 9;

    enum Scale {
        /// Linear, with a stronger line at 1.
        RATIO,
        /// Logarithmic from 1.
        MILLISECONDS;

        double position(double value) {
            return this == RATIO ? value : Math.log10(Math.max(1, value));
        }

        double step(double end) {
            return this == RATIO && end <= 4 ? 0.5 : 1;
        }

        String label(double position) {
            return this == RATIO
                    ? String.format(Locale.ROOT, "%.1f", position)
                    : String.format(Locale.ROOT, "%,.0f", Math.pow(10, position));
        }
    }

    String draw(MarkdownTable table) {
        double longest =
                table.rows().stream()
                        .flatMapToDouble(row -> positions(table, row))
                        .filter(Double::isFinite)
                        .reduce(1, Math::max);
        double step = scale.step(longest);
        int steps = (int) Math.ceil(longest / step);
        int rowHeight = series.size() * BAR + GAP;
        int bottom = TOP + table.rows().size() * rowHeight;

        StringBuilder svg = new StringBuilder();
        add(
                svg,
                "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 %d %d' width='%1$d' font-family='sans-serif' font-size='12'>",
                WIDTH,
                bottom + 26);
        add(svg, "<rect width='100%%' height='100%%' fill='white'/>");
        add(svg, "<text x='12' y='22' font-size='14' font-weight='bold'>%s</text>", escape(title));
        for (int i = 0; series.size() > 1 && i < series.size(); i++) {
            int x = LEFT + 160 * i;
            add(svg, "<rect x='%d' y='34' width='10' height='10' fill='%s'/>", x, COLOURS.get(i));
            add(svg, "<text x='%d' y='43'>%s</text>", x + 14, escape(series.get(i)));
        }
        int y = TOP;
        for (List<String> row : table.rows()) {
            String label =
                    detail.isEmpty()
                            ? row.getFirst()
                            : row.getFirst() + ", " + detail + ": " + table.cell(row, detail);
            add(
                    svg,
                    "<text x='%d' y='%d' text-anchor='end'>%s</text>",
                    LEFT - 8,
                    y + series.size() * BAR / 2 + 4,
                    escape(label));
            double[] positions = positions(table, row).toArray();
            for (int i = 0; i < positions.length; i++) {
                if (Double.isNaN(positions[i])) {
                    add(
                            svg,
                            "<text x='%d' y='%d'>no result</text>",
                            LEFT + 4,
                            y + (i + 1) * BAR - 2);
                    continue;
                }
                add(
                        svg,
                        "<rect x='%d' y='%d' width='%.0f' height='%d' fill='%s'/>",
                        LEFT,
                        y + i * BAR,
                        PLOT * positions[i] / (steps * step),
                        BAR - 1,
                        COLOURS.get(i));
            }
            y += rowHeight;
        }
        for (int i = 0; i <= steps; i++) {
            int x = LEFT + PLOT * i / steps;
            boolean isEven = scale == Scale.RATIO && i * step == 1;
            add(
                    svg,
                    "<path d='M%d %dV%d' stroke='black' opacity='%s'/>",
                    x,
                    TOP - 4,
                    bottom,
                    isEven ? "1" : "0.15");
            add(
                    svg,
                    "<text x='%d' y='%d' text-anchor='middle'>%s</text>",
                    x,
                    bottom + 15,
                    scale.label(i * step));
        }
        return svg + "</svg>\n";
    }

    /// A cell without a number has the position NaN.
    private DoubleStream positions(MarkdownTable table, List<String> row) {
        return series.stream()
                .mapToDouble(column ->
                        scale.position(
                                MarkdownTable.number(table.cell(row, column)).orElse(Double.NaN)));
    }

    @FormatMethod
    private static void add(StringBuilder svg, String format, Object... values) {
        svg.append(String.format(Locale.ROOT, format, values)).append('\n');
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
