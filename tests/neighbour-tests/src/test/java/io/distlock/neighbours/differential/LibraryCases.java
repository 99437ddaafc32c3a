package io.distlock.neighbours.differential;

import com.alibaba.druid.pool.DruidDataSource;
import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.List;
import java.util.UUID;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Insert;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.session.ExecutorType;
import org.apache.ibatis.session.SqlSessionFactory;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.batch.core.configuration.support.MapJobRegistry;
import org.springframework.batch.core.job.Job;
import org.springframework.batch.core.job.builder.JobBuilder;
import org.springframework.batch.core.job.parameters.JobParameters;
import org.springframework.batch.core.launch.support.TaskExecutorJobOperator;
import org.springframework.batch.core.repository.JobRepository;
import org.springframework.batch.core.repository.support.JdbcJobRepositoryFactoryBean;
import org.springframework.batch.core.step.builder.StepBuilder;
import org.springframework.batch.infrastructure.item.support.ListItemReader;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Isolation;

/** The cases of MyBatis, Spring Batch, and beans that are used by their own class. */
final class LibraryCases {

    interface Notes {

        @Insert("INSERT INTO note (name, body) VALUES (#{name}, 'new')")
        int insert(String name);

        @Select("SELECT count(*) FROM note")
        int count();
    }

    private LibraryCases() {}

    static List<Case> myBatis() {
        return List.of(
                Case.of(
                        "MyBatis caches within a transaction",
                        w -> w.required(() -> {
                            Notes notes = notes(w, ExecutorType.SIMPLE);
                            notes.insert("a");
                            w.result(notes.count());
                            w.insert("b");
                            w.result(notes.count());
                        })),
                Case.of("MyBatis batch fails at the commit", w -> {
                    w.required(() -> notes(w, ExecutorType.BATCH).insert("a"));
                    w.required(() -> {
                        notes(w, ExecutorType.BATCH).insert("b");
                        notes(w, ExecutorType.BATCH).insert("seed");
                    });
                }),
                Case.of("MyBatis without a transaction", w -> {
                    Notes notes = notes(w, ExecutorType.SIMPLE);
                    w.result(notes.count());
                    w.required(() -> w.insert("a"));
                    w.result(notes.count());
                    notes.insert("b");
                    w.result(notes.count());
                }),
                Case.of("MyBatis batch without a transaction", w -> {
                    notes(w, ExecutorType.BATCH).insert("a");
                    w.required(w::readNames);
                }));
    }

    static List<Case> hikari() {
        return List.of(Case.of(
                "pool type, metrics and health",
                w -> w.required(() -> {
                    w.insert("a");
                    w.result(
                            w.bean(HikariDataSource.class).getHikariPoolMXBean().getActiveConnections() > 0);
                    MeterRegistry meters = w.bean(MeterRegistry.class);
                    w.result(meters.get("jdbc.connections.max").gauge().value());
                    w.result(meters.get("hikaricp.connections.max")
                            .tag("pool", "application")
                            .gauge()
                            .value());
                    w.result(w.context()
                            .getBean("dbHealthContributor", HealthIndicator.class)
                            .health());
                })));
    }

    static List<Case> druid() {
        return List.of(
                Case.of("pool and manager by their classes", w -> {
                    Stacks.CountingManager manager = w.bean(Stacks.CountingManager.class);
                    int before = manager.commits();
                    w.bean(Services.class).transactional(() -> w.insert("a"));
                    w.result(manager.commits() - before);
                    w.result(w.bean(DruidDataSource.class).getMaxActive());
                }),
                Case.of("wall filter", w -> {
                    w.required(() -> w.insert("a"));
                    w.required(() -> w.jdbc().update("DELETE FROM note; DELETE FROM note"));
                }));
    }

    static List<Case> batch() {
        return List.of(Case.of("Spring Batch job whose second chunk fails", w -> {
                    try {
                        runJob(w);
                    } catch (Exception e) {
                        throw new IllegalStateException(e);
                    }
                })
                // Spring Batch refuses to start a job inside any transaction.
                .differs(plain -> plain.withRows().withResults("IllegalStateException")));
    }

    private static void runJob(Work work) throws Exception {
        PlatformTransactionManager manager = work.bean(PlatformTransactionManager.class);
        JdbcJobRepositoryFactoryBean factory = new JdbcJobRepositoryFactoryBean();
        factory.setDataSource(work.bean(DataSource.class));
        factory.setTransactionManager(manager);
        factory.setIsolationLevelForCreateEnum(Isolation.DEFAULT);
        factory.afterPropertiesSet();
        JobRepository repository = factory.getObject();
        Job job = new JobBuilder(UUID.randomUUID().toString(), repository)
                .start(new StepBuilder("copy", repository)
                        .<String, String>chunk(2)
                        .transactionManager(manager)
                        .reader(new ListItemReader<>(List.of("a", "b", "c", "seed")))
                        .writer(chunk -> chunk.forEach(work::insert))
                        .build())
                .build();
        TaskExecutorJobOperator operator = new TaskExecutorJobOperator();
        operator.setJobRepository(repository);
        operator.setJobRegistry(new MapJobRegistry());
        operator.afterPropertiesSet();
        work.result(operator.start(job, new JobParameters()).getStatus());
    }

    private static Notes notes(Work work, ExecutorType executor) {
        SqlSessionFactory factory = work.bean(SqlSessionFactory.class);
        if (!factory.getConfiguration().hasMapper(Notes.class)) {
            factory.getConfiguration().addMapper(Notes.class);
        }
        return new SqlSessionTemplate(factory, executor).getMapper(Notes.class);
    }
}
