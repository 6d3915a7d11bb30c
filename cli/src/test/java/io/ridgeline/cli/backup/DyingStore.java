package io.ridgeline.cli.backup;

import io.ridgeline.cli.backup.store.BackupStore;
import io.ridgeline.cli.backup.store.LocalStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Interrupts a command before one of its changes to a store.
final class DyingStore {
    /// Stands for the end of the process.
    static final class Killed extends RuntimeException {}

    private DyingStore() {}

    /// @param changes receives the names of the methods that have changed the store
    static BackupStore after(int steps, BackupStore store, List<String> changes) {
        return (BackupStore)
                Proxy.newProxyInstance(
                        BackupStore.class.getClassLoader(),
                        new Class<?>[] {BackupStore.class},
                        (_, method, arguments) -> {
                            if (method.getName().matches("write|sync|delete")) {
                                if (changes.size() == steps) {
                                    throw new Killed();
                                }
                                changes.add(method.getName());
                            }
                            return invoke(method, store, arguments);
                        });
    }

    /// {@return a local folder that is written without syncs, which would take most of a test's
    /// time}
    static BackupStore unsynced(Path root) {
        BackupStore store = new LocalStore(root);
        return (BackupStore)
                Proxy.newProxyInstance(
                        BackupStore.class.getClassLoader(),
                        new Class<?>[] {BackupStore.class},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "sync" ->
                                            Files.createDirectories(
                                                    root.resolve((String) arguments[0]));
                                    case "write" -> {
                                        Path file = root.resolve((String) arguments[0]);
                                        Files.createDirectories(file.getParent());
                                        yield Files.write(file, (byte[]) arguments[1]);
                                    }
                                    default -> invoke(method, store, arguments);
                                });
    }

    private static @Nullable Object invoke(Method method, BackupStore store, Object[] arguments)
            throws Throwable {
        try {
            return method.invoke(store, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
