package io.ridgeline.spring;

import io.ridgeline.adapter.GroupMethod;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;

/// Resolves placeholders and then SpEL, as Spring does for `@Value`.
record BeanExpressions(ConfigurableBeanFactory beans) implements GroupMethod.Expressions {
    @Override
    public @Nullable Object evaluate(String text) {
        String resolved = text.contains("${") ? beans.resolveEmbeddedValue(text) : text;
        // A context may be set to leave unknown placeholders as they are.
        if (resolved != null && resolved.contains("${") && !text.contains("\\${")) {
            throw new IllegalArgumentException("a property is missing");
        }
        BeanExpressionResolver spel = beans.getBeanExpressionResolver();
        return spel == null
                ? resolved
                : spel.evaluate(resolved, new BeanExpressionContext(beans, null));
    }
}
