package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What Maven Central gets, and what it does not get. */
class PublishedModulesTests {

    private static final String PARENT = Repository.pom(".");
    private static final List<String> PUBLISHED = Stream.concat(
                    Repository.publishedModules().stream(), Stream.of("modules/distlock-bom"))
            .toList();

    static Stream<String> published() {
        return PUBLISHED.stream();
    }

    static Stream<String> unpublished() {
        return Repository.modules().stream().filter(module -> !PUBLISHED.contains(module));
    }

    @ParameterizedTest
    @MethodSource("published")
    void hasWhatMavenCentralAsksFor(String module) {
        assertThat(Repository.pom(module))
                .contains("<name>%s</name>".formatted(Repository.artifactId(module)))
                .containsPattern("<description>.{10,}</description>")
                .doesNotContain("<maven.deploy.skip>", "<maven.install.skip>");
    }

    @ParameterizedTest
    @MethodSource("published")
    void isInstalledForApplications(String module) {
        assertThat(modulesBeforeProfiles()).contains("<module>%s</module>".formatted(module));
    }

    @ParameterizedTest
    @MethodSource("unpublished")
    void staysHere(String module) {
        assertThat(modulesBeforeProfiles()).doesNotContain("<module>%s</module>".formatted(module));
        String group = module.split("/")[0];
        assertThat(Repository.pom(module)).contains("<artifactId>distlock-%s</artifactId>".formatted(group));
        assertThat(Repository.pom(group))
                .contains(
                        "<maven.deploy.skip>true</maven.deploy.skip>", "<maven.install.skip>true</maven.install.skip>");
    }

    /** Redisson's starter excludes Lettuce from Spring Boot's Redis starter. */
    @ParameterizedTest
    @ValueSource(strings = {"distlock-spring-boot-starter", "starters/distlock-redis-spring-boot-starter"})
    void redisStarterDeclaresLettuceDirectly(String module) {
        assertThat(Repository.pom(module)).contains("<artifactId>lettuce-core</artifactId>");
    }

    @Test
    void everyModuleTakesItsVersionFromTheProperty() {
        assertThat(Repository.modules())
                .as("modules whose parent's version is not ${revision}")
                .allMatch(module -> first("<version>(.*?)</version>", Repository.pom(module))
                        .equals("${revision}"));
    }

    @Test
    void pagesNameTheDefaultVersion() {
        Pattern dependency = Pattern.compile(
                "<groupId>io.distlock</groupId>\\s*<artifactId>.*</artifactId>\\s*<version>(.*)</version>");

        List<String> versions = Repository.pages().stream()
                .flatMap(
                        page -> dependency.matcher(Repository.read(page.file())).results())
                .map(result -> result.group(1))
                .toList();

        assertThat(versions).containsOnly(first("<revision>(.*?)</revision>", PARENT));
    }

    @Test
    void javadocExcludesExactlyTheInternalPackages() {
        List<String> internal = Repository.publishedPackages().stream()
                .map(Repository::read)
                .filter(description -> description.contains("<p>Internal:"))
                .map(description -> first("(?m)^package (.*?);", description))
                .toList();

        String excluded = first("<excludePackageNames>(.*?)</excludePackageNames>", PARENT);

        assertThat(excluded.strip().split(",\\s*", -1))
                .as("excludePackageNames in the parent POM")
                .containsExactlyInAnyOrderElementsOf(internal);
    }

    private static String first(String regex, String text) {
        Matcher matcher = Pattern.compile(regex, Pattern.DOTALL).matcher(text);
        assertThat(matcher.find()).as(regex).isTrue();
        return matcher.group(1);
    }

    /** Those that "-Dpublished" builds. */
    private static String modulesBeforeProfiles() {
        return PARENT.substring(0, PARENT.indexOf("<profiles>"));
    }
}
