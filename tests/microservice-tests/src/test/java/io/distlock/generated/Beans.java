package io.distlock.generated;

import io.distlock.devservers.DatabaseServer;
import io.distlock.generated.Options.Database;
import jakarta.persistence.EntityManagerFactory;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Param;
import org.apache.ibatis.annotations.Select;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Primary;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.incrementer.DataFieldMaxValueIncrementer;
import org.springframework.jdbc.support.incrementer.MySQLMaxValueIncrementer;
import org.springframework.jdbc.support.incrementer.PostgresSequenceMaxValueIncrementer;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.scheduling.annotation.EnableAsync;

/** The configuration of the application that runs the programs. It does not know distlock. */
@EnableAsync
@Import({CacheBeans.class, Stock.class, Callbacks.class, Tenant.Mailer.class})
class Beans {

    static final ThreadLocal<Database> ROUTE = ThreadLocal.withInitial(() -> Database.EAST);

    private final Databases databases;

    Beans(Databases databases) {
        this.databases = databases;
    }

    interface Statements {
        @Insert("${sql}")
        int update(@Param("sql") String sql);

        @Select("${sql}")
        List<String> query(@Param("sql") String sql);
    }

    /** Keeps an incrementer that is not a bean. */
    record Numbers(DataFieldMaxValueIncrementer own) {}

    @Bean
    DataSource east() {
        return databases.pool(Database.EAST);
    }

    @Bean
    DataSource west() {
        return databases.pool(Database.WEST);
    }

    @Bean
    DataSource manual() {
        return databases.pool(Database.MANUAL);
    }

    @Bean
    @Primary
    DataSource router(
            @Qualifier("east") DataSource east,
            @Qualifier("west") DataSource west,
            @Qualifier("manual") DataSource manual) {
        AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return ROUTE.get();
            }
        };
        router.setTargetDataSources(Map.of(Database.EAST, east, Database.WEST, west, Database.MANUAL, manual));
        return router;
    }

    @Bean
    @Primary
    JpaTransactionManager jpaManager(EntityManagerFactory factory) {
        return new JpaTransactionManager(factory);
    }

    @Bean
    JdbcTransactionManager jdbcManager(DataSource router) {
        return new JdbcTransactionManager(router);
    }

    @Bean
    JdbcTransactionManager poolManager(@Qualifier("west") DataSource west) {
        return new JdbcTransactionManager(west);
    }

    @Bean
    PersistenceManagedTypes managedTypes() {
        return PersistenceManagedTypes.of(Stream.of(Entities.class.getDeclaredClasses())
                .map(Class::getName)
                .toArray(String[]::new));
    }

    @Bean
    Statements statements(SqlSessionTemplate session) {
        session.getConfiguration().addMapper(Statements.class);
        return session.getMapper(Statements.class);
    }

    @Bean
    DataFieldMaxValueIncrementer incrementer(DataSource router) {
        return incrementerOf(router, "bean_numbers");
    }

    @Bean
    Numbers numbers(DataSource router) {
        return new Numbers(incrementerOf(router, "own_numbers"));
    }

    static void withRoute(Database database, Runnable body) {
        Database outer = ROUTE.get();
        ROUTE.set(database);
        Work.withReset(body, () -> ROUTE.set(outer));
    }

    private static DataFieldMaxValueIncrementer incrementerOf(DataSource dataSource, String name) {
        if (DatabaseServer.isPostgres()) {
            return new PostgresSequenceMaxValueIncrementer(dataSource, name);
        }
        MySQLMaxValueIncrementer incrementer = new MySQLMaxValueIncrementer(dataSource, name, "next_val");
        incrementer.setCacheSize(Entities.ALLOCATION_SIZE);
        return incrementer;
    }
}
