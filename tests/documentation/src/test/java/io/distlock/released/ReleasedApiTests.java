package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.catalog.Catalogs;
import io.distlock.documentation.Metadata;
import io.distlock.documentation.Repository;
import org.junit.jupiter.api.Test;

/** Settings, scripts and builds that were made for the last release still work. {@link ReleasedClasses} compares the classes. */
class ReleasedApiTests {

    @Test
    void propertiesAreKept() {
        Released.PROPERTIES.isKeptBy(Metadata.properties().stream()
                .map(property -> property.getId() + " " + property.getDefaultValue())
                .toList());
    }

    @Test
    void endpointsAreKept() {
        Released.ENDPOINTS.isKeptBy(EndpointAnswers.lines());
    }

    @Test
    void problemIdsAreKept() {
        Released.PROBLEMS.isKeptBy(
                Catalogs.problems().stream().map(Problem::id).sorted().toList());
    }

    @Test
    void artifactsAreKept() {
        Released.ARTIFACTS.isKeptBy(Repository.publishedArtifacts());
    }

    /** The next comparison reads these declarations. */
    @Test
    void eachPackageDeclaresItsApi() {
        assertThat(Repository.publishedPackages().stream().flatMap(PublicApi::typesOf))
                .isNotEmpty();
    }
}
