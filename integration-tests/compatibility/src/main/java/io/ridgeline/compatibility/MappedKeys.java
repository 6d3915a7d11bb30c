package io.ridgeline.compatibility;

import com.sun.source.tree.AnnotationTree;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import javax.lang.model.element.Modifier;

/// Finds the keys of the `@ConfigMapping` interfaces of Quarkus and the `@ConfigurationProperties`
/// records of Spring in their sources, which also have the descriptions.
final class MappedKeys {
    /// @param defaultValue empty if there is none
    record Key(String name, String defaultValue, String description, boolean isExpert) {}

    private final JavaSources sources;
    private final List<Key> keys = new ArrayList<>();

    private MappedKeys(JavaSources sources) {
        this.sources = sources;
    }

    static List<Key> in(JavaSources sources) {
        MappedKeys found = new MappedKeys(sources);
        sources.types()
                .forEach((name, type) ->
                        annotation(type.getModifiers(), "ConfigMapping", "ConfigurationProperties")
                                .ifPresent(prefix -> found.addGroup(name, type, prefix, false)));
        return List.copyOf(found.keys);
    }

    private void addGroup(String root, ClassTree group, String prefix, boolean isExpert) {
        for (Tree member : group.getMembers()) {
            if (member instanceof MethodTree method && method.getBody() == null) {
                add(
                        root,
                        prefix,
                        method,
                        method.getName(),
                        method.getReturnType(),
                        method.getModifiers(),
                        isExpert);
            } else if (member instanceof VariableTree field
                    && !field.getModifiers().getFlags().contains(Modifier.STATIC)) {
                add(
                        root,
                        prefix,
                        field,
                        field.getName(),
                        field.getType(),
                        field.getModifiers(),
                        isExpert);
            }
        }
    }

    private void add(
            String root,
            String prefix,
            Tree member,
            CharSequence name,
            Tree type,
            ModifiersTree modifiers,
            boolean inExpertGroup) {
        boolean isExpert =
                inExpertGroup
                        || modifiers.getAnnotations().stream()
                                .anyMatch(each ->
                                        each.getAnnotationType().toString().equals("Expert"));
        String kebabCase = name.toString().replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
        String key = prefix + "." + annotation(modifiers, "WithName").orElse(kebabCase);
        ClassTree group = sources.types().get(root + "$" + type);
        if (group != null && group.getKind() != Tree.Kind.ENUM) {
            addGroup(root, group, key, isExpert);
        } else {
            keys.add(
                    new Key(
                            key,
                            annotation(modifiers, "WithDefault", "DefaultValue").orElse(""),
                            sources.comment(member),
                            isExpert));
        }
    }

    /// {@return the first argument of an annotation with one of the names}
    private static Optional<String> annotation(ModifiersTree modifiers, String... names) {
        for (AnnotationTree each : modifiers.getAnnotations()) {
            if (Set.of(names).contains(each.getAnnotationType().toString())
                    && !each.getArguments().isEmpty()) {
                ExpressionTree argument = each.getArguments().getFirst();
                ExpressionTree value =
                        argument instanceof AssignmentTree named ? named.getExpression() : argument;
                return Optional.of(
                        String.valueOf(
                                value instanceof LiteralTree text ? text.getValue() : value));
            }
        }
        return Optional.empty();
    }
}
