package io.ridgeline.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles the Java of a release's manual and examples against a build.
///
/// Frameworks such as Spring and JUnit are not on the class path. The compiler goes on without
/// them, and the errors about their names do not count.
final class JavaPrograms {
    private static final Pattern FOREIGN_IMPORT =
            Pattern.compile(
                    "(?m)^import (?:static )?(?!static |io\\.ridgeline\\.|com\\.example\\.)[\\w.]+\\.(\\w+);");

    private JavaPrograms() {}

    /// {@return the errors in the sources below a folder, each on one line}
    static List<String> errors(Path folder, List<Path> classPath) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
        List<String> options =
                List.of(
                        "-proc:none",
                        "--should-stop=ifError=FLOW",
                        "-Xmaxerrs",
                        "10000",
                        "-classpath",
                        String.join(
                                File.pathSeparator,
                                classPath.stream().map(Path::toString).toList()));
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            var sources = files.getJavaFileObjectsFromPaths(Checkout.files(folder, ".java"));
            ((JavacTask) compiler.getTask(null, files, found, options, null, sources)).analyze();
            List<String> errors = new ArrayList<>();
            for (Diagnostic<? extends JavaFileObject> each : found.getDiagnostics()) {
                if (each.getKind() == Diagnostic.Kind.ERROR && !isAboutAFramework(each)) {
                    errors.add(
                            "does not compile: %s:%d: %s"
                                    .formatted(
                                            folder.relativize(Path.of(each.getSource().getName())),
                                            each.getLineNumber(),
                                            each.getMessage(Locale.ROOT).replaceAll("\\s+", " ")));
                }
            }
            return errors;
        }
    }

    private static boolean isAboutAFramework(Diagnostic<? extends JavaFileObject> error)
            throws IOException {
        if (error.getMessage(Locale.ROOT).startsWith("unreported exception <any>")) {
            // The compiler has not found the class of the exception, and reports that separately.
            return true;
        }
        String source = error.getSource().getCharContent(true).toString();
        int start = (int) error.getStartPosition();
        String subject = source.substring(start, Math.max(start, (int) error.getEndPosition()));
        for (MatchResult foreign : FOREIGN_IMPORT.matcher(source).results().toList()) {
            if ((foreign.start() <= start && start < foreign.end())
                    || foreign.group(1).equals(subject)) {
                return true;
            }
        }
        return false;
    }
}
