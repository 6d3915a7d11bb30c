package io.ridgeline.compatibility;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// The declarations and Javadoc of source files, parsed without their dependencies.
final class JavaSources {
    private final SortedMap<String, ClassTree> types = new TreeMap<>();
    private final IdentityHashMap<Tree, String> comments = new IdentityHashMap<>();

    JavaSources(List<Path> files) throws IOException {
        if (files.isEmpty()) {
            return;
        }
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager =
                compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task =
                    (JavacTask)
                            compiler.getTask(
                                    null,
                                    manager,
                                    null,
                                    List.of("-proc:none"),
                                    null,
                                    manager.getJavaFileObjectsFromPaths(files));
            Trees trees = Trees.instance(task);
            for (CompilationUnitTree unit : task.parse()) {
                TreePath path = new TreePath(unit);
                String name = String.valueOf(unit.getPackageName());
                unit.getTypeDecls().forEach(type -> add(trees, path, type, name + "."));
            }
        }
    }

    private void add(Trees trees, TreePath parent, Tree declaration, String prefix) {
        TreePath path = new TreePath(parent, declaration);
        comments.put(declaration, comment(trees, path));
        if (declaration instanceof ClassTree type) {
            String name = prefix + type.getSimpleName();
            types.put(name, type);
            type.getMembers().forEach(member -> add(trees, path, member, name + "$"));
        }
    }

    private static String comment(Trees trees, TreePath path) {
        String comment = trees.getDocComment(path);
        return comment == null ? "" : comment.strip().replaceAll("\\s+", " ");
    }

    /// {@return all types by their binary names}
    SortedMap<String, ClassTree> types() {
        return Collections.unmodifiableSortedMap(types);
    }

    /// {@return the Javadoc of a type or a member on one line; empty if it has none}
    String comment(Tree declaration) {
        return comments.getOrDefault(declaration, "");
    }
}
