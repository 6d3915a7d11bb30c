package io.ridgeline.testkit;

import java.util.List;

/// The store that a [RidgelineTest] asks for.
///
/// @param settings each as `KEY=VALUE`
record StoreSettings(int nodes, List<String> settings) {
    static StoreSettings of(RidgelineTest test) {
        return new StoreSettings(test.nodes(), List.of(test.settings()));
    }

    TestStore start() {
        TestStore.Builder builder = TestStore.builder().nodes(nodes);
        for (String setting : settings) {
            String[] parts = setting.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException(
                        "the setting \"" + setting + "\" of @RidgelineTest is not KEY=VALUE");
            }
            builder.setting(parts[0].strip(), parts[1].strip());
        }
        return builder.start();
    }
}
