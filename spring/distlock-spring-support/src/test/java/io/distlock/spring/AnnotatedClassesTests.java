package io.distlock.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AnnotatedClassesTests {

    private final AnnotatedClasses marked = new AnnotatedClasses(Marked.class);

    @ParameterizedTest
    @ValueSource(
            classes = {
                OnClass.class,
                OnMethod.class,
                Composed.class,
                Repeated.class,
                Child.class,
                Implementation.class,
                Below.class
            })
    void findsWhatAClassHasOrInherits(Class<?> type) {
        assertThat(marked.contain(type)).isTrue();
    }

    @Test
    void othersNeedNoSearch() {
        assertThat(marked.contain(Plain.class)).isFalse();
        assertThat(marked.contain(String.class)).isFalse();
    }

    @Retention(RetentionPolicy.RUNTIME)
    private @interface Marked {}

    @Marked
    @Retention(RetentionPolicy.RUNTIME)
    private @interface AlsoMarked {}

    @Marked
    private static class OnClass {}

    private static class OnMethod {
        @Marked
        void work() {}
    }

    private static class Composed {
        @AlsoMarked
        void work() {}
    }

    @Marked
    @Repeatable(SeveralMarks.class)
    @Retention(RetentionPolicy.RUNTIME)
    private @interface OneOfSeveral {}

    @Retention(RetentionPolicy.RUNTIME)
    private @interface SeveralMarks {
        OneOfSeveral[] value();
    }

    private static class Repeated {
        @OneOfSeveral
        @OneOfSeveral
        void work() {}
    }

    private static class Child extends OnMethod {}

    private interface Service {
        @Marked
        void work();
    }

    private interface BetterService extends Service {}

    private static class Implementation implements BetterService {
        @Override
        public void work() {}
    }

    private static class Below extends Implementation {}

    private static class Plain {
        @Override
        public String toString() {
            return "plain";
        }
    }
}
