import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.Stream;

/// Gives the classes of Java 5 in a jar the format of Java 8, with the same code. The JVM's cache
/// takes no class without stack maps, nor any class that extends one (decision 13).
final class UpgradeClassFiles {
    private static final ClassTransform NEW_VERSION =
            (builder, element) ->
                    builder.with(
                            element instanceof ClassFileVersion
                                    ? ClassFileVersion.of(ClassFile.JAVA_8_VERSION, 0)
                                    : element);

    /// Copying the instructions one by one generates the stack maps.
    private static final ClassTransform UPGRADE =
            NEW_VERSION.andThen(ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL));

    private UpgradeClassFiles() {}

    /// Takes the jar, and the folder in it that has the old classes.
    public static void main(String[] arguments) throws IOException {
        Path jar = Path.of(arguments[0]);
        try (FileSystem entries = FileSystems.newFileSystem(jar);
                URLClassLoader classes = new URLClassLoader(new URL[] {jar.toUri().toURL()});
                Stream<Path> files = Files.walk(entries.getPath(arguments[1]))) {
            ClassFile format =
                    ClassFile.of(
                            ClassFile.StackMapsOption.GENERATE_STACK_MAPS,
                            ClassFile.ClassHierarchyResolverOption.of(
                                    ClassHierarchyResolver.defaultResolver()
                                            .orElse(
                                                    ClassHierarchyResolver.ofResourceParsing(
                                                            classes))
                                            .cached()));
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".class")).sorted().toList()) {
                upgrade(file, format);
            }
        }
    }

    private static void upgrade(Path file, ClassFile format) throws IOException {
        ClassModel old = format.parse(file);
        if (old.majorVersion() < ClassFile.JAVA_6_VERSION) {
            byte[] upgraded = format.transformClass(old, UPGRADE);
            List<VerifyError> errors = format.verify(upgraded);
            if (!errors.isEmpty()) {
                throw new IOException("cannot upgrade " + file, errors.getFirst());
            }
            // Builds are reproducible.
            FileTime time = Files.getLastModifiedTime(file);
            Files.write(file, upgraded);
            Files.setLastModifiedTime(file, time);
        }
    }
}
