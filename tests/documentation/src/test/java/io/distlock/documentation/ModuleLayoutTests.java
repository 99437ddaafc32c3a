package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ModuleLayoutTests {

    /** A module may depend on its own top-level folder and on earlier ones. */
    private static final List<String> FOLDERS = List.of(
            "core",
            "spring",
            "distlock-autoconfigure",
            "distlock-spring-boot-starter",
            "txn-spring-boot-starter",
            "starters",
            "modules");

    @Test
    void dependenciesBetweenFoldersRunOneWay() {
        assertThat(PublishedModule.all()).allSatisfy(module -> assertThat(module.upstream())
                .allSatisfy(upstream -> assertThat(level(upstream)).isBetween(0, level(module))));
    }

    @Test
    void noPackageSpansTwoJars() {
        assertThat(PublishedModule.all())
                .flatExtracting(PublishedModule::packages)
                .doesNotHaveDuplicates();
    }

    @Test
    void architecturePageShowsEveryPublishedModule() {
        String page = Repository.read(Repository.ROOT.resolve("docs/contributing/architecture.md"));

        assertThat(Repository.publishedArtifacts()).allMatch(artifact -> page.contains("[" + artifact + "]"));
    }

    @Test
    void overviewOfTestsShowsEveryTestModule() {
        String page = Repository.read(Repository.ROOT.resolve("tests/README.md"));

        assertThat(Repository.modules())
                .filteredOn(module -> module.startsWith("tests/"))
                .allMatch(module -> page.contains("| `" + Repository.artifactId(module) + "` |"));
    }

    private static int level(PublishedModule module) {
        if (module.folder().equals("modules/txn-dubbo")) {
            return FOLDERS.indexOf("spring"); // the transaction starter brings it
        }
        return FOLDERS.indexOf(Path.of(module.folder()).getName(0).toString());
    }
}
