package io.ridgeline.admin.input;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.ridgeline.api.forms.JsonText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.regex.Pattern;

/// Translates the errors of the JSON library, whose messages are about its own features.
public final class JsonProblems {
    /// @param message a part of the library's message
    private record Problem(Pattern message, String advice) {
        Problem(String message, String advice) {
            this(Pattern.compile(message), advice);
        }
    }

    /// The advice for names and strings without their quotes.
    public static final String QUOTES = "names and strings need double quotes";

    /// The first match counts.
    private static final List<Problem> PROBLEMS =
            List.of(
                    new Problem(
                            "^(Non-standard|Unrecognized) token '[+-]?(?i:NaN|Inf|Infinity)'",
                            "JSON has no NaN or Infinity; write null, or a string"),
                    new Problem(
                            "^Unexpected character \\('[/#]'", "JSON has no comments; remove it"),
                    new Problem(
                            "^Unexpected character \\(('}'.*double-quote|']'.*expected a( valid)? value)",
                            "remove the comma before the closing bracket, or add the missing value"),
                    new Problem(
                            "^Unexpected character \\('[,}]'.*expected a( valid)? value|^Unexpected character \\(','.*double-quote",
                            "a value is missing, or there is a comma too many"),
                    new Problem(
                            "^Unrecognized token '(?i:true|false|null|none|nil|undefined)'",
                            "write true, false or null, in lower case"),
                    new Problem(
                            "^Illegal unquoted character",
                            "a string has no closing quote, or has a line break or tab that must be written as \\n or \\t"),
                    new Problem(
                            "^Unrecognized character escape|hex-digit for character escape",
                            "a backslash in a string must be written as \\\\"),
                    new Problem(
                            "numeric value",
                            "numbers are written as 7, -0.5 or 1e3, without a plus sign or leading zeros"),
                    new Problem(
                            "was expecting comma",
                            "a comma or a closing bracket is missing, or a quote in a string must be written as \\\""),
                    new Problem("was expecting a colon", "a colon is missing after a name"),
                    new Problem(
                            "^Unexpected close marker",
                            "the closing bracket does not match an opening one"),
                    new Problem(
                            "^Document nesting depth", "it is nested more than 1,000 levels deep"),
                    new Problem("^Unexpected end-of-input", "it ends too early"),
                    new Problem(
                            "^Unexpected character \\('\\{'.*double-quote",
                            "a name or a closing bracket is missing"),
                    new Problem(
                            "^Unrecognized token|^Unexpected character \\('['\u2018\u201c]'|double-quote",
                            QUOTES));

    private JsonProblems() {}

    /// {@return what is wrong, and how to correct it}
    public static String explain(JsonProcessingException error) {
        return PROBLEMS.stream()
                .filter(each -> each.message().matcher(error.getOriginalMessage()).find())
                .map(Problem::advice)
                .findFirst()
                .orElse("this character is not allowed here");
    }

    /// {@return what is wrong with a text that is not exactly one JSON value}
    public static String explain(String text) {
        try (JsonParser parser = JsonText.FACTORY.createParser(text)) {
            if (parser.nextToken() == null) {
                return "it is empty";
            }
            parser.skipChildren();
            parser.nextToken();
            return "there is more than one value";
        } catch (JsonProcessingException e) {
            return explain(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
