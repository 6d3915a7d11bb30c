package io.ridgeline.runtime.config;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Marks a key for tuning, or a group of such keys, that any release may change or remove. The
/// configuration reference lists it among the experts' settings.
@Retention(RetentionPolicy.SOURCE)
@Target(ElementType.METHOD)
@interface Expert {}
