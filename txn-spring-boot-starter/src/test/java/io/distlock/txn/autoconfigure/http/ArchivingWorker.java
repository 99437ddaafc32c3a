package io.distlock.txn.autoconfigure.http;

import com.zaxxer.hikari.HikariDataSource;
import java.io.IOException;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.bind.annotation.PathVariable;

/** A {@link ServiceWorker} whose incoming calls also write their ID in a second database, that of the pool {@code test.archive}. */
public final class ArchivingWorker {

    private ArchivingWorker() {}

    public static void main(String[] properties) throws IOException {
        ServiceWorker.main(
                Stream.concat(Stream.of(properties), Stream.of("spring.main.sources=" + Archive.class.getName()))
                        .toArray(String[]::new));
    }

    @Import(Archiving.class)
    static class Archive {

        @Bean(defaultCandidate = false)
        @ConfigurationProperties("test.archive")
        DataSource archive() {
            return new HikariDataSource();
        }
    }

    @ControllerAdvice(assignableTypes = ServiceWorker.Entries.class)
    static class Archiving {

        private final JdbcTemplate jdbc;

        Archiving(@Qualifier("archive") DataSource archive) {
            this.jdbc = new JdbcTemplate(archive);
        }

        @ModelAttribute
        public void write(@PathVariable String id) {
            jdbc.update("INSERT INTO entry VALUES (?)", id);
        }
    }
}
