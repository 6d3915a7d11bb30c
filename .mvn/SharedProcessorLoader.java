import java.net.URL;
import java.net.URLClassLoader;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Keeps Error Prone loaded from one compilation to the next. By default, javac loads its plugins
/// anew for each, and the JVM has to interpret and compile them again: seconds for every module.
///
/// `mvnw` puts this class on the boot class path, and the POM names it in `-XDprocloader`. Without
/// the class, as in an IDE, javac falls back to its own loader.
public final class SharedProcessorLoader extends ClassLoader {
    private static final String PROCESSORS =
            "META-INF/services/javax.annotation.processing.Processor";

    /// By processor path. Modules that are built at the same time share no static fields.
    private static final ThreadLocal<Map<List<String>, ClassLoader>> LOADERS =
            ThreadLocal.withInitial(HashMap::new);

    /// Called by javac.
    public SharedProcessorLoader(URL[] path, ClassLoader parent) {
        super(loader(path, parent));
    }

    private static ClassLoader loader(URL[] path, ClassLoader parent) {
        List<String> key = Arrays.stream(path).map(URL::toString).toList();
        ClassLoader loader =
                LOADERS.get().computeIfAbsent(key, _ -> new URLClassLoader(path, parent));
        // Annotation processors may rely on fresh static fields.
        return loader.getResource(PROCESSORS) == null ? loader : new URLClassLoader(path, parent);
    }
}
