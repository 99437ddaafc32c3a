package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The bill of materials names every published module. */
class BomTests {

    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>([a-z0-9-]+)</artifactId>");

    @Test
    void namesWhatIsPublished() {
        List<String> published = Repository.publishedArtifacts();
        String bom = Repository.pom("modules/distlock-bom");
        String managed = bom.substring(bom.indexOf("<dependencyManagement>"), bom.indexOf("</dependencyManagement>"));

        List<String> named = ARTIFACT.matcher(managed)
                .results()
                .map(result -> result.group(1))
                .toList();

        assertThat(published).isNotEmpty();
        assertThat(named).containsExactlyInAnyOrderElementsOf(published);
    }
}
