package io.distlock.boot3tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.mybatisflex.core.FlexGlobalConfig;
import com.mybatisflex.core.datasource.DataSourceKey;
import com.mybatisflex.core.datasource.FlexDataSource;
import com.mybatisflex.core.row.Db;
import com.mybatisflex.spring.datasource.DataSourceAdvice;
import com.zaxxer.hikari.HikariDataSource;
import io.distlock.boot3tests.flex.FlexApplication;
import io.distlock.boot3tests.flex.FlexApplication.Entries;
import io.distlock.boot3tests.flex.FlexApplication.Ledger;
import io.distlock.devservers.DatabaseUrl;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresServer;
import io.distlock.devservers.TestTimeout;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.diagnostics.catalog.JoinedProblem;
import io.distlock.txn.autoconfigure.database.XaResources;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.session.SqlSessionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.client.RestTemplateBuilder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.UnexpectedRollbackException;
import org.springframework.web.client.HttpClientErrorException;
import org.springframework.web.client.RestTemplate;

/** The usual setups of MyBatis-Flex, as an initiator and as a called service whose only servlet is mapped below a path. */
@ExtendWith(OutputCaptureExtension.class)
class MyBatisFlexIT {

    private static final String INDEPENDENT_POOLS = "distlock.txn.xa.join-added-pools=false";

    private static final Resources shared = new Resources();
    private static final Http callerHttp = new Http(FreePorts.next());
    private static final Http ledgerHttp = new Http(FreePorts.next());

    private static PostgresServer server;
    private static ApplicationContext caller;

    private final Resources resources = new Resources();

    private ApplicationContext application;
    private Ledger ledger;

    @BeforeAll
    static void startCaller() {
        server = shared.add(PostgresServer.start());
        for (String name : List.of("main", "archive")) {
            server.createDatabase(name);
            database(name).execute("CREATE TABLE entry (id VARCHAR(60))");
        }
        caller = run(shared, "caller", callerHttp, "spring.datasource.url=" + server.jdbcUrl());
    }

    @AfterEach
    void stopLedger() throws Exception {
        resources.closeAll();
        List.of("main", "archive").forEach(name -> database(name).execute("DELETE FROM entry"));
    }

    @AfterAll
    static void stop() throws Exception {
        shared.closeAll();
    }

    @Test
    void poolOfSpringBootJoins(CapturedOutput output) {
        start("spring.datasource.url=" + url("main"), "spring.main.lazy-initialization=true");
        addArchive(url("archive"));

        assertTransactionsWork();
        ledger.addAndArchive("alone");
        assertThat(output).doesNotContain("[distlock:joined.", ConfigProblem.CHANGED_LIBRARY.tag());
    }

    @Test
    void singleEntryJoinsUnderTheNameOfItsBean(CapturedOutput output) {
        start(entry("main"));

        assertTransactionsWork();
        assertJoins(
                "main",
                "template",
                id -> ledger.local(
                        () -> application.getBean(JdbcTemplate.class).update("INSERT INTO entry VALUES (?)", id)));
        assertThat(output).doesNotContain("[distlock:joined.");
        assertThat(application.getBean(XaResources.class).beans())
                .extracting(XaResources.XaResourceBean::bean)
                .containsExactly("dataSource");
    }

    @Test
    void singleEntryJoinsWithTheManagerOfSpring() {
        start(
                entry("main"),
                "mybatis-flex.datasource.main.type=hikari",
                "mybatis-exclusion=com.mybatisflex.spring.boot.FlexTransactionAutoConfiguration");
        JdbcTemplate jdbc = application.getBean(JdbcTemplate.class);

        assertJoins("main", "template", id -> ledger.local(() -> jdbc.update("INSERT INTO entry VALUES (?)", id)));
        assertJoins("main", "mapper", application.getBean(Entries.class)::add);
    }

    @Test
    void addedPoolJoinsInTheInitiator(CapturedOutput output) {
        start(entry("main"));
        addArchive(url("archive"));

        assertJoins("archive", "mapper", ledger::archive);
        assertJoins("archive", "annotated", id -> ledger.local(() -> ledger.archive(id)));
        ledger.distributed(() -> rollBack(ledger::local, () -> ledger.archive("inner undone")));
        assertThat(rows("archive")).doesNotContain("inner undone");
        assertThat(output).doesNotContain("[distlock:joined.");

        assertJoins("archive", "both", ledger::addAndArchive);
        assertThat(rows("main")).containsExactly("both kept");
        assertThat(output).contains(JoinedProblem.ADDED_POOL.tag());
    }

    @Test
    void dataSourceKeepsItsFinalFieldsOnceAPoolIsAdded() {
        start("spring.main.sources=" + WithFinalField.class.getName());
        addArchive(url("archive"));

        assertJoins("archive", "added", ledger::archive);
        assertJoins("main", "configured", ledger::add);
    }

    @Test
    void closingAnAddedPoolRollsBackAndNamesTheRemedy() {
        start(entry("main"));

        assertThatThrownBy(() -> ledger.distributed(() -> archiveInTemporaryPool("undone")))
                .isInstanceOf(UnexpectedRollbackException.class)
                .hasMessageContaining(INDEPENDENT_POOLS);

        assertThat(rows("archive")).isEmpty();
    }

    @Test
    void addedPoolCanStayIndependent(CapturedOutput output) {
        start(entry("main"), INDEPENDENT_POOLS);

        ledger.distributed(() -> archiveInTemporaryPool("closed"));
        addArchive(url("archive"));
        rollBack(ledger::distributed, () -> ledger.archiveAndAdd("failed"));
        ledger.distributed(() -> {
            ledger.archive("before an error");
            assertThatThrownBy(() -> ledger.archive("too long".repeat(10))).isInstanceOf(DataAccessException.class);
        });

        assertThat(rows("archive")).containsExactlyInAnyOrder("closed", "failed", "before an error");
        assertThat(rows("main")).isEmpty();
        assertThat(output).contains(JoinedProblem.ADDED_POOL.tag());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void cursorOnAnAddedPoolWorksInALocalTransaction(boolean joins) {
        start(entry("main"), "distlock.txn.xa.join-added-pools=" + joins);
        addArchive(url("archive"));
        ledger.archive("read");
        Entries entries = application.getBean(Entries.class);
        List<String> read = new ArrayList<>();

        ledger.distributed(() -> ledger.local(
                () -> DataSourceKey.use("archive", () -> entries.all().forEach(read::add))));

        assertThat(read).containsExactly("read");
    }

    @Test
    void addedPoolOfACalledServiceIsReportedAndReceivesOnlyItsOwnWrite(CapturedOutput output) {
        start(entry("main"));
        addArchive(url("archive"));

        call("archive?id=called");

        assertThat(rows("archive")).containsExactly("called");
        assertThat(rows("main")).containsExactly("called");
        assertThat(output).contains(JoinedProblem.ADDED_POOL.tag());
    }

    @Test
    void addedPoolWithoutAutoCommitFollowsTheCalledMethod() {
        HikariDataSource pool = resources.add(new HikariDataSource());
        pool.setJdbcUrl(url("archive"));
        pool.setAutoCommit(false);
        start(entry("main"));
        addArchive(pool);

        assertThatThrownBy(() -> call("archive-and-fail?id=undone"))
                .isInstanceOf(HttpClientErrorException.Conflict.class);
        call("archive-in-transaction?id=kept");

        assertThat(rows("archive")).containsExactly("kept", "kept");
        assertThat(pool.getHikariPoolMXBean().getActiveConnections()).isZero();
    }

    @Test
    void addedPoolCanBeRejectedBeforeItCommitsAheadOfOtherBranches() {
        start(entry("main"), "distlock.diagnostics.reject=joined.*");
        addArchive(url("archive"));

        assertThatThrownBy(() -> ledger.distributed(() -> ledger.addAndArchive("rejected")))
                .hasStackTraceContaining(JoinedProblem.ADDED_POOL.tag());

        assertThat(rows("archive")).isEmpty();
        assertThat(rows("main")).isEmpty();
    }

    @Test
    void severalEntriesAreRejectedBeforeAnySql() {
        start(entry("main"), entry("archive"), "distlock.txn.log.jdbc.url=" + url("main"));

        assertThatThrownBy(() -> ledger.distributed(() -> ledger.add("rejected")))
                .hasStackTraceContaining(JoinedProblem.UNKNOWN_ROUTER.tag())
                .hasStackTraceContaining("DataSourceAdvice");
        assertThat(rows("main")).isEmpty();
        assertThat(rows("archive")).isEmpty();
    }

    @Test
    void severalPoolBeansJoin(CapturedOutput output) {
        start(
                "spring.main.sources=" + Pools.class.getName(),
                "pools.main.jdbc-url=" + url("main"),
                "pools.archive.jdbc-url=" + url("archive"),
                "distlock.txn.log.jdbc.data-source=mainPool");

        assertTransactionsWork();
        assertJoins(
                "archive",
                "both",
                id -> ledger.local(() -> {
                    ledger.add(id);
                    ledger.archive(id);
                }));
        assertThat(rows("main")).containsOnlyOnce("both kept").doesNotContain("both undone");
        assertThat(output).doesNotContain("[distlock:joined.");
    }

    @Test
    void exemptDataSourceCommitsWithItsCallbacks() {
        start(
                entry("main"),
                "distlock.diagnostics.reject=joined.added-pool",
                "distlock.txn.xa.non-xa-data-sources=dataSource");

        rollBack(ledger::distributed, () -> ledger.add("independent"));

        assertThat(rows("main")).containsExactly("independent");
        assertThat(ledger.announced()).containsExactly("independent");
    }

    @Test
    void exemptTargetCommitsWithItsCallbacks() {
        start(
                "spring.main.sources=" + Pools.class.getName(),
                "pools.main.jdbc-url=" + url("main"),
                "pools.archive.jdbc-url=" + url("archive"),
                "distlock.txn.log.jdbc.data-source=archivePool",
                "distlock.txn.xa.non-xa-data-sources=mainPool");

        rollBack(ledger::distributed, () -> ledger.add("independent"));

        assertThat(rows("main")).containsExactly("independent");
        assertThat(ledger.announced()).containsExactly("independent");
    }

    @Test
    void transactionThatBeginsInsideOneOfTheLibraryIsRejected() {
        start(entry("main"));

        assertThatThrownBy(() -> Db.tx(() -> {
                    ledger.distributed(() -> ledger.add("inside"));
                    return true;
                }))
                .hasStackTraceContaining(JoinedProblem.INSIDE_FLEX_TRANSACTION.tag());

        ledger.distributed(() -> ledger.add("later"));
        assertThat(rows("main")).containsExactly("later");
    }

    private void assertTransactionsWork() {
        Entries entries = application.getBean(Entries.class);
        assertJoins("main", "annotated", id -> {
            ledger.add(id);
            assertThat(ledger.announced()).isEmpty();
        });
        assertJoins("main", "mapper", entries::add);
        assertJoins(
                "main",
                "programmatic",
                id -> Db.tx(() -> {
                    entries.add(id);
                    return true;
                }));

        rollBack(
                ledger::distributed,
                () -> ledger.local(() -> {
                    entries.add("before undone");
                    ledger.audit("audit");
                    entries.add("after undone");
                }));
        rollBack(ledger::local, () -> ledger.add("alone undone"));
        ledger.distributed(() -> {
            entries.add("outer kept");
            rollBack(ledger::local, () -> ledger.add("inner undone"));
            Db.tx(() -> {
                entries.add("declined undone");
                return false;
            });
        });

        RestTemplate http = caller.getBean(RestTemplateBuilder.class).build();
        String url = ledgerHttp.url() + "/app/api/entries?id={id}";
        Ledger initiator = caller.getBean(Ledger.class);
        rollBack(initiator::distributed, () -> http.postForLocation(url, null, "called undone"));
        initiator.distributed(() -> http.postForLocation(url, null, "called kept"));

        assertThat(rows("main")).contains("audit", "outer kept", "called kept").noneMatch(id -> id.endsWith("undone"));
        await().atMost(TestTimeout.LIMIT)
                .untilAsserted(() -> assertThat(ledger.announced()).containsExactly("annotated kept", "called kept"));
    }

    private static void call(String request) {
        caller.getBean(Ledger.class).distributed(() -> caller.getBean(RestTemplateBuilder.class)
                .build()
                .postForLocation(ledgerHttp.url() + "/app/api/" + request, null));
    }

    private void archiveInTemporaryPool(String id) {
        try (HikariDataSource pool = new HikariDataSource()) {
            pool.setJdbcUrl(url("archive"));
            addArchive(pool);
            ledger.archive(id);
        }
    }

    private void addArchive(String url) {
        addArchive(DatabaseUrl.dataSource(url));
    }

    private void addArchive(DataSource pool) {
        FlexGlobalConfig.getConfig(application.getBean(SqlSessionFactory.class).getConfiguration())
                .getDataSource()
                .addDataSource("archive", pool);
    }

    private void assertJoins(String database, String name, Consumer<String> write) {
        rollBack(ledger::distributed, () -> write.accept(name + " undone"));
        ledger.distributed(() -> write.accept(name + " kept"));

        assertThat(rows(database)).contains(name + " kept").doesNotContain(name + " undone");
    }

    private static void rollBack(Consumer<Runnable> transaction, Runnable work) {
        assertThatThrownBy(() -> transaction.accept(() -> {
                    work.run();
                    throw new IllegalStateException("declined");
                }))
                .hasMessage("declined");
    }

    private static List<String> rows(String database) {
        await().atMost(TestTimeout.LIMIT).until(() -> server.preparedTransactions() == 0);
        return database(database).queryForList("SELECT id FROM entry", String.class);
    }

    private static JdbcTemplate database(String name) {
        return new JdbcTemplate(DatabaseUrl.dataSource(url(name)));
    }

    private static String url(String database) {
        return server.jdbcUrl(database) + "?user=postgres";
    }

    private static String entry(String name) {
        return "mybatis-flex.datasource.%s.url=%s".formatted(name, url(name));
    }

    private void start(String... properties) {
        application = run(resources, "ledger", ledgerHttp, properties);
        ledger = application.getBean(Ledger.class);
    }

    private static ApplicationContext run(Resources owner, String name, Http http, String... more) {
        Stream<String> common = Stream.of(
                "mybatis-exclusion=org.mybatis.spring.boot.autoconfigure.MybatisAutoConfiguration",
                "spring.application.name=" + name,
                "server.port=" + http.port(),
                "server.servlet.context-path=/app",
                "spring.mvc.servlet.path=/api",
                "distlock.store=memory",
                "distlock.consensus.enabled=false",
                "distlock.txn.services=caller,ledger",
                "distlock.txn.timeout=90s",
                "distlock.txn.secret=" + Resources.SECRET,
                "distlock.txn.http.targets.caller.url=" + callerHttp.url() + "/app",
                "distlock.txn.http.targets.ledger.url=" + ledgerHttp.url() + "/app",
                "distlock.txn.http.targets.ledger.connect-timeout=2m");
        return owner.run(
                FlexApplication.class, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
    }

    /** Reads a final field for each connection, as MyBatis-Flex 1.10 does. */
    static class CountingDataSource extends FlexDataSource {

        private final AtomicInteger connections = new AtomicInteger();

        CountingDataSource() {
            super("main", DatabaseUrl.dataSource(url("main")));
        }

        @Override
        public Connection getConnection() throws SQLException {
            connections.incrementAndGet();
            return super.getConnection();
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class WithFinalField {

        @Bean
        DataSource dataSource() {
            return new CountingDataSource();
        }

        @Bean
        DataSourceAdvice dataSourceAdvice() {
            return new DataSourceAdvice();
        }
    }

    /** The remedy for several entries. */
    @Configuration(proxyBeanMethods = false)
    static class Pools {

        @Bean
        @ConfigurationProperties("pools.main")
        DataSource mainPool() {
            return new HikariDataSource();
        }

        @Bean
        @ConfigurationProperties("pools.archive")
        DataSource archivePool() {
            return new HikariDataSource();
        }

        @Bean
        @Primary
        DataSource dataSource(@Qualifier("mainPool") DataSource main, @Qualifier("archivePool") DataSource archive) {
            FlexDataSource flex = new FlexDataSource("main", main);
            flex.addDataSource("archive", archive);
            return flex;
        }

        @Bean
        DataSourceAdvice dataSourceAdvice() {
            return new DataSourceAdvice();
        }
    }
}
