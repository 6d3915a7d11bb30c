package io.ridgeline.quarkus;

import io.ridgeline.adapter.GroupMethod;
import io.smallrye.common.expression.Expression;
import java.util.NoSuchElementException;
import org.eclipse.microprofile.config.Config;

/// Resolves `${key}` and `${key:default}` from the configuration at run time.
record ConfigExpressions(Config config) implements GroupMethod.Expressions {
    @Override
    public String evaluate(String text) {
        if (!text.contains("${")) {
            return text;
        }
        return Expression.compile(text, Expression.Flag.LENIENT_SYNTAX, Expression.Flag.NO_TRIM)
                .evaluate((placeholder, result) -> {
                    String key = placeholder.getKey();
                    String value = config.getOptionalValue(key, String.class).orElse(null);
                    if (value != null) {
                        result.append(value);
                    } else if (placeholder.hasDefault()) {
                        placeholder.expandDefault();
                    } else {
                        throw new NoSuchElementException("the property " + key + " is not set");
                    }
                });
    }
}
