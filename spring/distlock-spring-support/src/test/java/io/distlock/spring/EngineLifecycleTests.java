package io.distlock.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class EngineLifecycleTests {

    @Test
    void engineStartedReentrantlyIsKeptAndBothAreStopped() {
        ReentrantEngines engines = new ReentrantEngines();

        assertThat(engines.running("jdbc")).isEqualTo("inner");
        engines.stop();

        assertThat(engines.ended).containsExactly("outer", "inner");
    }

    private static final class ReentrantEngines extends EngineLifecycle<String> {
        private final List<String> ended = new ArrayList<>();
        private boolean starting;

        ReentrantEngines() {
            super(0);
        }

        @Override
        protected String startEngine(String name) {
            if (starting) {
                return "inner";
            }
            starting = true;
            running(name);
            return "outer";
        }

        @Override
        protected CompletionStage<?> stopEngine(String engine) {
            ended.add(engine);
            return CompletableFuture.completedStage(engine);
        }

        @Override
        protected String findDefaultName() {
            return "jdbc";
        }

        @Override
        protected String canonicalName(String name) {
            return name;
        }

        @Override
        protected RuntimeException refusal(String name) {
            return new IllegalStateException(name);
        }
    }
}
