package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Sources, messages, builds and scripts name only pages and headings that exist, by the end of their path. */
class PageNameTests {

    private static final Pattern NAME = Pattern.compile("([\\w-]+(?:[/.][\\w-]+)*\\.md)\\b(?:#([\\w-]+))?");
    private static final List<Page> PAGES = Repository.pages();

    @Test
    void namedPagesAndHeadingsExist() {
        List<String> dead = Repository.code().stream()
                .flatMap(file -> NAME.matcher(Repository.read(file))
                        .results()
                        .filter(name -> !exists(name))
                        .map(name -> Repository.ROOT.relativize(file) + " names " + name.group()))
                .toList();

        assertThat(dead).isEmpty();
    }

    @Test
    void onlyThePagesAboutUpgradesNameReleases() {
        List<String> releases = Pattern.compile("(?<=`)[0-9a-f]{7}(?=[0-9a-f]{0,2}`)")
                .matcher(Repository.read(Repository.ROOT.resolve("docs/contributing/stored-formats.md")))
                .results()
                .map(MatchResult::group)
                .toList();

        List<Path> pages = PAGES.stream()
                .map(Page::file)
                .filter(file -> releases.stream().anyMatch(Repository.read(file)::contains))
                .map(Repository.ROOT::relativize)
                .toList();

        assertThat(pages)
                .containsExactlyInAnyOrder(
                        Path.of("CHANGELOG.md"),
                        Path.of("docs/contributing/stored-formats.md"),
                        Path.of("docs/operate/upgrading.md"));
    }

    private static boolean exists(MatchResult name) {
        String anchor = name.group(2);
        return PAGES.stream()
                .filter(page -> Repository.ROOT.relativize(page.file()).endsWith(name.group(1)))
                .anyMatch(page -> anchor == null || page.hasAnchor(anchor));
    }
}
