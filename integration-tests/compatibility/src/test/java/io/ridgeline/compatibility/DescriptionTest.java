package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class DescriptionTest {
    private static Description release() {
        Description description = new Description();
        description.promise("a", "exists");
        description.restrict("a", "needs x : y");
        return description;
    }

    @Test
    void promisesMayBeAddedAndRestrictionsDropped() {
        Description current = new Description();
        current.promise("a", "exists");
        current.promise("a", "is red");
        current.promise("b", "exists");
        current.restrict("b", "needs z");
        assertThat(current.breaksSince(release())).isEmpty();
    }

    @Test
    void aLostPromiseAndANewRestrictionOfAnOldSubjectAreBreaks() {
        Description current = new Description();
        current.restrict("a", "needs z");
        assertThat(current.breaksSince(release()))
                .containsExactly("lost: a : exists", "new restriction: a ! needs z");
    }
}
