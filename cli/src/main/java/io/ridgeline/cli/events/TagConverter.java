package io.ridgeline.cli.events;

import io.ridgeline.client.Tag;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads a tag as `KEY=VALUE`. The value can contain `=`.
public final class TagConverter implements ITypeConverter<Tag> {
    /// Creates a converter.
    public TagConverter() {}

    @Override
    public Tag convert(String text) {
        int sign = text.indexOf('=');
        if (sign < 1) {
            throw new TypeConversionException("'" + text + "' is not KEY=VALUE");
        }
        return new Tag(text.substring(0, sign), text.substring(sign + 1));
    }
}
