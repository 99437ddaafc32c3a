package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.documentation.Metadata;
import io.distlock.documentation.Repository;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Programs, settings and builds that were made for a released version work with today's. */
@ParameterizedClass
@MethodSource("io.distlock.released.Released#baselines")
class ReleasedApiTests {

    @Parameter
    String baseline;

    private final List<String> today = signatures();

    @Test
    void signaturesAreKept() {
        Released.list(baseline, "signatures").isKeptBy(today, line -> line.replaceFirst("^abstract ", ""));
    }

    @Test
    void whoImplementsAnInterfaceHasNothingMoreToWrite() {
        List<String> released = Released.list(baseline, "signatures").lines();
        Set<String> types = released.stream().map(ReleasedApiTests::type).collect(Collectors.toSet());

        assertThat(today.stream().filter(line -> line.startsWith("abstract ") && types.contains(type(line))))
                .as("new methods of interfaces that others implement are default methods")
                .isSubsetOf(released);
    }

    @Test
    void propertiesAreKept() {
        Released.list(baseline, "properties")
                .isKeptBy(Metadata.properties().stream()
                        .map(property ->
                                "%s %s %s".formatted(property.getId(), property.getType(), property.getDefaultValue()))
                        // Releases documented false, although an unset value has its own meaning.
                        .map(line -> line.replace(
                                "distlock.strict java.lang.Boolean null", "distlock.strict java.lang.Boolean false"))
                        .toList());
    }

    @Test
    void endpointsAreKept() {
        Released.list(baseline, "endpoints").isKeptBy(EndpointAnswers.lines());
    }

    @Test
    void artifactsAreKept() {
        Released.list(baseline, "artifacts").isKeptBy(Repository.publishedArtifacts());
    }

    /** Includes members that expose an internal type, because programs can call them too. */
    private static List<String> signatures() {
        return PublicApi.types().stream()
                .flatMap(type -> Signatures.of(type).stream())
                .toList();
    }

    /** The type whose member a line tells of. */
    private static String type(String line) {
        String member = line.replaceFirst("( throws| default|\\().*", "");
        return member.substring(member.lastIndexOf(' ') + 1).replaceFirst("\\.[^.]+$", "");
    }
}
