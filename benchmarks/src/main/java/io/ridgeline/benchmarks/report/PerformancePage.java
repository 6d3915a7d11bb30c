package io.ridgeline.benchmarks.report;

/// A page in Markdown whose measured parts stand between the lines `<!-- measured: NAME -->` and
/// `<!-- end -->`.
record PerformancePage(String text) {
    private static final String END = "<!-- end -->";

    /// {@return this page with another content for a part}
    ///
    /// @throws IllegalArgumentException if the page lacks the part
    PerformancePage with(String name, String content) {
        String marker = "<!-- measured: " + name + " -->\n";
        int start = text.indexOf(marker);
        int end = text.indexOf(END, start);
        if (start < 0 || end < 0) {
            throw new IllegalArgumentException("the page lacks " + marker.strip() + " or its end");
        }
        return new PerformancePage(
                text.substring(0, start) + marker + "\n" + content + "\n" + text.substring(end));
    }
}
