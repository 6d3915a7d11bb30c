package io.ridgeline.runtime.access;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.runtime.config.RidgelineConfig;
import java.util.List;

/// The rules for a limited user's writes under the partition keys of others.
///
/// @param prefixes those of the keys under which every writer may do anything
/// @param guardsAllWrites whether the other keys refuse all such writes, or only those with tags
record SharedKeys(List<String> prefixes, boolean guardsAllWrites) {
    static SharedKeys of(RidgelineConfig.Auth auth) {
        return new SharedKeys(
                auth.sharedKeys().orElse(List.of()).stream()
                        .map(prefix -> Prefixes.withoutStar(prefix.strip()))
                        .toList(),
                auth.isolateKeys());
    }

    boolean contains(String key) {
        return prefixes.stream().anyMatch(key::startsWith);
    }
}
