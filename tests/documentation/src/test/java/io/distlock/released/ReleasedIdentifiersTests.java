package io.distlock.released;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.Catalogs;
import io.distlock.documentation.PublishedModule;
import io.distlock.documentation.Repository;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The auto-configuration names, problem IDs and artifact contents of a released version still exist. */
@ParameterizedClass
@MethodSource("baselines")
class ReleasedIdentifiersTests {

    private static final String IMPORTS =
            "src/main/resources/META-INF/spring/org.springframework.boot.autoconfigure.AutoConfiguration.imports";

    @Parameter
    String baseline;

    /** Earlier releases did not promise these names. */
    static List<String> baselines() {
        List<String> all = Released.baselines();
        return all.subList(all.indexOf("d66f4be2"), all.size());
    }

    @Test
    void autoConfigurationsAreKept() {
        Released.list(baseline, "auto-configurations")
                .isKeptBy(Repository.publishedModules().stream()
                        .map(module -> Repository.ROOT.resolve(module).resolve(IMPORTS))
                        .filter(Files::exists)
                        .flatMap(file -> Repository.read(file).lines())
                        .filter(line -> !line.isBlank() && !line.startsWith("#"))
                        .sorted()
                        .toList());
    }

    /** No package spans two jars, so a package stands for its classes and their properties. */
    @Test
    void contentsOfArtifactsAreKept() {
        Released.list(baseline, "contents")
                .isKeptBy(PublishedModule.all().stream()
                        .flatMap(module -> module.contents().map(content -> module.artifactId() + " " + content))
                        .distinct()
                        .sorted()
                        .toList());
    }

    @Test
    void problemIdsAreKept() {
        Released.list(baseline, "problems")
                .isKeptBy(Catalogs.problems().stream().map(Problem::id).sorted().toList());
    }
}
