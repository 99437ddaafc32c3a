package io.distlock.documentation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StrictMetadataTests {

    @ParameterizedTest
    @ValueSource(
            strings = {"distlock-autoconfigure", "spring/txn-autoconfigure", "starters/consensus-spring-boot-starter"})
    void strictIsTrueByDefault(String module) {
        String metadata = Repository.read(Repository.ROOT.resolve(
                module + "/src/main/resources/META-INF/additional-spring-configuration-metadata.json"));
        int start = metadata.indexOf("\"distlock.strict\"");

        assertThat(metadata.substring(start, metadata.indexOf('}', start))).contains("\"defaultValue\": true");
    }
}
