package io.distlock.consensus.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.resource;

import io.distlock.consensus.Register;
import java.io.IOException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.aot.generate.InMemoryGeneratedFiles;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.aot.TestContextAotGenerator;

/** What ahead-of-time processing of an application keeps for a native image. */
@Tag("slow")
@ContextConfiguration(classes = RuntimeHintsTests.Application.class)
class RuntimeHintsTests {

    private final RuntimeHints hints = process();

    @Test
    void luaScriptsAreKept() throws IOException {
        Resource[] scripts =
                new PathMatchingResourcePatternResolver().getResources("classpath*:io/distlock/consensus/redis/*.lua");

        assertThat(scripts).isNotEmpty();
        for (Resource script : scripts) {
            assertThat(resource().forResource("io/distlock/consensus/redis/" + script.getFilename()))
                    .accepts(hints);
        }
    }

    @Test
    void propertiesAreKept() {
        assertThat(reflection().onType(ConsensusProperties.class)).accepts(hints);
        assertThat(reflection().onType(ConsensusProperties.Node.class)).accepts(hints);
    }

    /** Fails where a bean cannot be written as code. */
    private static RuntimeHints process() {
        TestContextAotGenerator generator = new TestContextAotGenerator(new InMemoryGeneratedFiles());
        generator.processAheadOfTime(Stream.of(RuntimeHintsTests.class));
        return generator.getRuntimeHints();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        @Bean
        Object user(org.springframework.beans.factory.ObjectProvider<Register> register) {
            return register;
        }
    }
}
