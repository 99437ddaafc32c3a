package io.distlock.together;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.settings.DiagnosticsConfiguration;
import io.distlock.spring.settings.DurationBindingConfiguration;
import java.io.IOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.io.UrlResource;

/** Services with different starters can share one configuration file. */
@ExtendWith(OutputCaptureExtension.class)
class SharedSettingsTests {

    private static final String METADATA = "META-INF/spring-configuration-metadata.json";
    private static final Pattern PROPERTY = Pattern.compile(
            "\"name\":\\s*\"(distlock\\.[a-z0-9.-]+)\",\\s*\"type\":\\s*\"(?:java\\.util\\.(Map)|java\\.)");

    @Test
    void noPropertyOfOneModuleLooksLikeAMisspellingToAnother(CapturedOutput output) throws IOException {
        List<URL> modules = new ArrayList<>();
        List<String> properties = new ArrayList<>(List.of(
                "distlock.locks.stock.lease-time=true",
                "distlock.leader.jobs.enabled=true",
                "distlock.txn.http.targets.stock.url=true",
                "distlock.consensus.nodes.a.url=true"));
        for (URL file : Collections.list(getClass().getClassLoader().getResources(METADATA))) {
            List<String> own = PROPERTY.matcher(new UrlResource(file).getContentAsString(StandardCharsets.UTF_8))
                    .results()
                    .filter(entry -> entry.group(2) == null && !entry.group(1).startsWith("distlock.diagnostics."))
                    .map(entry -> entry.group(1) + "=true")
                    .toList();
            if (properties.addAll(own)) {
                modules.add(file);
            }
        }

        assertThat(modules).hasSizeGreaterThanOrEqualTo(4);
        for (URL module : modules) {
            new ApplicationContextRunner()
                    .withUserConfiguration(DurationBindingConfiguration.class, DiagnosticsConfiguration.class)
                    .withClassLoader(withMetadataOf(module))
                    .withPropertyValues(properties.toArray(String[]::new))
                    .run(context -> assertThat(context).hasNotFailed());
        }
        assertThat(output)
                .contains(
                        ConfigProblem.UNUSED_PROPERTY.tag(), "distlock.enabled is not", "distlock.txn.enabled is not");
    }

    private static ClassLoader withMetadataOf(URL module) {
        return new FilteredClassLoader("io.distlock.txn.autoconfigure") {
            @Override
            public Enumeration<URL> getResources(String name) throws IOException {
                return name.equals(METADATA) ? Collections.enumeration(List.of(module)) : super.getResources(name);
            }
        };
    }
}
