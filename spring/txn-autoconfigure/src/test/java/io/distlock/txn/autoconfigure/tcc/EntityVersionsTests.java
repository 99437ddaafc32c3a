package io.distlock.txn.autoconfigure.tcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.distlock.diagnostics.Problems;
import io.distlock.txn.tcc.codec.ArgumentCodec;
import io.distlock.txn.tcc.codec.ArgumentWarnings;
import io.distlock.txn.tcc.codec.GeneratedArguments;
import jakarta.persistence.Version;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The record of a try has the version that JPA has generated, however the entity hides it. */
class EntityVersionsTests {

    public static class WithoutAccessors {

        public int id;

        @Version
        private @Nullable Long version;

        void persist() {
            version = version == null ? 0L : version;
        }
    }

    public static class WithIgnoredGetter extends WithoutAccessors {

        @JsonIgnore
        public @Nullable Long getVersion() {
            return super.version;
        }
    }

    @JsonIgnoreProperties("version")
    public static class WithIgnoredName extends WithoutAccessors {}

    public static class WithTimestamp {

        @Version
        public @Nullable Timestamp version;
    }

    static List<WithoutAccessors> entities() {
        return List.of(new WithoutAccessors(), new WithIgnoredGetter(), new WithIgnoredName());
    }

    @ParameterizedTest
    @MethodSource("entities")
    void hiddenVersionIsRecorded(WithoutAccessors entity) {
        GeneratedArguments.Completed completed = complete(entity, entity::persist);

        assertThat(completed.lost()).isEmpty();
        assertThat(completed.text().orElseThrow()).contains("\"version\":0");
    }

    @Test
    void versionThatJsonShortensIsLost() {
        WithTimestamp entity = new WithTimestamp();

        GeneratedArguments.Completed completed =
                complete(entity, () -> entity.version = Timestamp.from(Instant.ofEpochSecond(1, 123_456_000)));

        assertThat(completed.lost()).singleElement().asString().contains("version");
    }

    private static GeneratedArguments.Completed complete(Object entity, Runnable attempt) {
        ArgumentCodec codec = new ArgumentCodec(
                "steps",
                List.of(ArgumentCodec.types().constructType(entity.getClass())),
                10_000,
                new ArgumentWarnings("steps", Problems.withDefaults()));
        GeneratedArguments arguments = new GeneratedArguments();
        var unused = arguments.record(codec, List.of(entity));
        attempt.run();
        return arguments.complete(codec);
    }
}
