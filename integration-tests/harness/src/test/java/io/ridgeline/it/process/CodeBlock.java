package io.ridgeline.it.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the code blocks that tests execute in a Markdown page.
public final class CodeBlock {
    private CodeBlock() {}

    /// {@return the text of a block}
    ///
    /// @param header what follows the opening backticks: the language and the name of the block
    public static String of(Path page, String header) {
        String text;
        try {
            text = Files.readString(page);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Matcher block =
                Pattern.compile("```" + Pattern.quote(header) + "\n(.*?)\n```", Pattern.DOTALL)
                        .matcher(text);
        if (!block.find()) {
            throw new AssertionError(page + " has no block " + header);
        }
        return block.group(1);
    }
}
