package io.ridgeline.schema.json;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.keyword.AbstractKeyword;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.io.UncheckedIOException;
import java.util.Set;
import java.util.TreeSet;

/// The keyword `uniqueItems`, checked by sorting. The library uses a hash table, which takes
/// quadratic time for items that were crafted to have the same hash code.
final class UniqueItemsKeyword extends AbstractKeyword {
    private static final ObjectWriter CANONICAL =
            new ObjectMapper().writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED);

    UniqueItemsKeyword() {
        super("uniqueItems");
    }

    @Override
    public KeywordValidator newValidator(
            SchemaLocation location, JsonNode value, Schema parent, SchemaContext context) {
        return new BaseKeywordValidator(this, value, location, parent, context) {
            @Override
            public void validate(
                    ExecutionContext evaluation, JsonNode instance, JsonNode root, NodePath path) {
                if (value.asBoolean() && instance.isArray() && hasDuplicates(instance)) {
                    evaluation.addError(
                            error().instanceNode(instance)
                                    .instanceLocation(path)
                                    .evaluationPath(evaluation.getEvaluationPath())
                                    .locale(evaluation.getExecutionConfig().getLocale())
                                    .build());
                }
            }
        };
    }

    private static boolean hasDuplicates(JsonNode array) {
        Set<String> seen = new TreeSet<>();
        try {
            for (JsonNode item : array) {
                if (!seen.add(CANONICAL.writeValueAsString(item))) {
                    return true;
                }
            }
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
        return false;
    }
}
