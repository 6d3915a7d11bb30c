package io.ridgeline.quarkus;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.spi.Converter;
import org.jspecify.annotations.Nullable;

/**
 * Reads a switch as a node does. The default converter takes every unknown word for false, so that
 * a typo or a comment after {@code true} would turn off the encryption.
 */
public final class SwitchConverter implements Converter<Boolean> {
    private static final long serialVersionUID = 1;
    private static final Pattern WORD = Pattern.compile("([\"']?)(\\w+)\\1\\s*(#.*)?");

    /** Called by Quarkus. */
    public SwitchConverter() {}

    @Override
    public @Nullable Boolean convert(String text) {
        if (text.isBlank()) {
            return null;
        }
        Matcher word = WORD.matcher(text.strip());
        return switch (word.matches() ? word.group(2).toLowerCase(Locale.ROOT) : "") {
            case "true", "t", "yes", "y", "on", "enabled", "1" -> true;
            case "false", "f", "no", "n", "off", "disabled", "none", "0" -> false;
            default -> throw new IllegalArgumentException("write true or false");
        };
    }
}
