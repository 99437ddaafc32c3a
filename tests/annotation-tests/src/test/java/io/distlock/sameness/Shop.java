package io.distlock.sameness;

import io.distlock.devservers.DatabaseServer;
import io.distlock.devservers.RedisNode;
import io.distlock.sameness.Node.Locked;
import io.distlock.sameness.Node.Step;
import io.distlock.sameness.Node.Transaction;
import io.distlock.sameness.Services.Body;
import io.distlock.sameness.Services.Command;
import io.distlock.sameness.Services.Locking;
import io.distlock.sameness.Services.Plain;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.event.service.spi.EventListenerRegistry;
import org.hibernate.event.spi.EventType;
import org.hibernate.event.spi.PreDeleteEventListener;
import org.hibernate.event.spi.PreUpdateEventListener;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.data.auditing.DateTimeProvider;
import org.springframework.data.domain.AuditorAware;
import org.springframework.data.jpa.repository.config.EnableJpaAuditing;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.AbstractEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.web.context.request.ServletWebRequest;
import org.springframework.web.context.request.WebRequest;

/** A Spring Boot application whose persistence unit has several models. Confined to one thread, whose context class loader it replaces. */
final class Shop implements AutoCloseable {

    @EnableAutoConfiguration
    @EnableJpaAuditing(dateTimeProviderRef = "clock")
    @Import({Body.class, Plain.class, Locking.class})
    static class Application {}

    private static final String ISOLATION = System.getProperty("sameness.isolation");

    private final URLClassLoader classes;
    private final @Nullable ClassLoader formerClasses;
    private final ConfigurableApplicationContext context;
    private final EntityManagerFactory factory;
    private final EntityManager entities;
    private final TransactionTemplate transactions;
    private final JdbcTemplate jdbc;
    private final boolean hasSnapshots;

    private Observer observer = Observer.NONE;
    private @Nullable Request running;

    /** Each lock has a key of its own, so that none is a reentry. */
    private long keys;

    Shop(List<Model> models, Path folder, DatabaseServer database, RedisNode redis) throws IOException {
        classes = Entities.compile(models, folder);
        formerClasses = ClassUtils.overrideThreadContextClassLoader(classes);
        context = new SpringApplicationBuilder(Application.class)
                .properties(
                        "spring.config.name=sameness",
                        "spring.datasource.url=" + database.jdbcUrl(),
                        "spring.data.redis.host=" + redis.host(),
                        "spring.data.redis.port=" + redis.port())
                .properties(DatabaseServer.isPostgres() ? Map.of("spring.datasource.username", "postgres") : Map.of())
                .properties(
                        ISOLATION == null
                                ? Map.of()
                                : Map.of("spring.datasource.hikari.transaction-isolation", "TRANSACTION_" + ISOLATION))
                .initializers(starting -> prepare((GenericApplicationContext) starting))
                .run();
        factory = context.getBean(EntityManagerFactory.class);
        entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        transactions = context.getBean(TransactionTemplate.class);
        jdbc = context.getBean(JdbcTemplate.class);
        hasSnapshots = !DatabaseServer.isPostgres() && !"READ_COMMITTED".equals(ISOLATION);
        observeWrites();
        observeTransactions();
        jdbc.execute("DROP TABLE report");
        jdbc.execute("INSERT INTO clerk VALUES (1)");
        for (Model model : models) {
            transactions.executeWithoutResult(status -> new Instances(model).populate(entities));
            new Tables(model, jdbc).save();
        }
    }

    Prediction prediction(Flow flow) {
        return new Prediction(flow.model(), factory, jdbc, hasSnapshots);
    }

    EntityManager entities() {
        return entities;
    }

    Outcome runWithLocks(Flow flow) {
        return run(flow, context.getBean(Locking.class), Observer.NONE);
    }

    Outcome runWithoutLocks(Flow flow, Observer observer) {
        return run(flow, context.getBean(Plain.class.getName(), Plain.class), observer);
    }

    @Override
    public void close() throws IOException {
        context.close();
        ClassUtils.overrideThreadContextClassLoader(formerClasses);
        classes.close();
    }

    private void prepare(GenericApplicationContext starting) {
        String[] types = Stream.of(
                        ClassUtils.resolveClassName(Entities.OUTER, classes).getClasses())
                .filter(type -> type.isAnnotationPresent(Entity.class))
                .map(Class::getName)
                .toArray(String[]::new);
        starting.registerBean(PersistenceManagedTypes.class, () -> PersistenceManagedTypes.of(types));
        // The time is the number of the step, so the rows show when they were flushed.
        DateTimeProvider clock =
                () -> Optional.of(Instant.ofEpochSecond(1_800_000_000L + (running == null ? 0 : running.steps())));
        starting.registerBean("clock", DateTimeProvider.class, () -> clock);
        AuditorAware<Object> auditor = () -> Optional.of(BeanUtils.instantiateClass(Instances.type("Clerk")));
        starting.registerBean("auditor", AuditorAware.class, () -> auditor);
        StatementInspector inspector = sql -> {
            observer.usesTable();
            return sql;
        };
        starting.registerBean(BeanPostProcessor.class, () -> new Inspecting(inspector));
    }

    private record Inspecting(StatementInspector inspector) implements BeanPostProcessor {
        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof AbstractEntityManagerFactoryBean unit) {
                unit.getJpaPropertyMap().put("hibernate.session_factory.statement_inspector", inspector);
            }
            return bean;
        }
    }

    private void observeWrites() {
        EventListenerRegistry listeners =
                factory.unwrap(SessionFactoryImplementor.class).getEventEngine().getListenerRegistry();
        PreUpdateEventListener updates = event -> {
            observer.writes(event.getEntity());
            int tier = List.of(event.getPersister().getPropertyNames()).indexOf("tier");
            if (tier >= 0) { // a prediction can have changed it
                event.getState()[tier] = Fields.find(event.getEntity(), "tier");
            }
            return false;
        };
        PreDeleteEventListener deletions = event -> {
            observer.writes(event.getEntity());
            return false;
        };
        listeners.getEventListenerGroup(EventType.PRE_UPDATE).appendListener(updates);
        listeners.getEventListenerGroup(EventType.PRE_DELETE).appendListener(deletions);
    }

    private void observeTransactions() {
        context.getBean(ConfigurableTransactionManager.class).addListener(new TransactionExecutionListener() {
            @Override
            public void afterBegin(TransactionExecution transaction, @Nullable Throwable failure) {
                observer.transactionBegun();
            }
        });
    }

    private Outcome run(Flow flow, Plain service, Observer observer) {
        Tables tables = new Tables(flow.model(), jdbc);
        transactions.executeWithoutResult(status -> tables.reset());
        Request request = new Request(flow.model(), entities, transactions, observer);
        OpenEntityManagerInViewInterceptor view = new OpenEntityManagerInViewInterceptor();
        view.setEntityManagerFactory(factory);
        WebRequest web = new ServletWebRequest(new MockHttpServletRequest());
        RuntimeException failure = null;
        this.observer = observer;
        running = request;
        if (flow.isInView()) {
            view.preHandle(web);
        }
        try {
            run(flow.body(), request, service);
        } catch (RuntimeException e) {
            failure = e;
        } finally {
            if (flow.isInView()) {
                view.afterCompletion(web, failure);
            }
            this.observer = Observer.NONE;
        }
        return new Outcome(request.shown, failure, tables.rows());
    }

    private void run(List<Node> body, Request request, Plain service) {
        for (Node node : body) {
            if (node instanceof Step step) {
                request.run(step);
            } else if (node instanceof Transaction transaction) {
                transactions.executeWithoutResult(status -> run(transaction.body(), request, service));
            } else if (node instanceof Locked lock) {
                List<Object> passed =
                        switch (lock.argument()) {
                            case NOTHING -> List.of();
                            case ORDER, COMMAND -> request.variable(lock.order());
                            case EVERYTHING -> request.variables();
                        };
                context.getBean(Body.class).set(() -> run(lock.body(), request, service));
                observer.locked(lock.form(), passed, () -> call(service, lock.form(), argument(lock, passed)));
            }
        }
    }

    private static @Nullable Object argument(Locked lock, List<Object> passed) {
        if (passed.isEmpty()) {
            return null;
        }
        return switch (lock.argument()) {
            case ORDER -> passed.get(0);
            case COMMAND -> new Command(passed.get(0));
            case NOTHING, EVERYTHING -> new ArrayList<>(passed);
        };
    }

    private void call(Plain service, Form form, @Nullable Object argument) {
        long key = ++keys;
        switch (form) {
            case ANNOTATION -> service.bare(key, argument);
            case TRANSACTIONAL_ANNOTATION -> service.transactional(key, argument);
            case REQUIRES_NEW_ANNOTATION -> service.requiresNew(key, argument);
            case READ_ANNOTATION -> service.read(key, argument);
            case AFTER_METHOD_ANNOTATION -> service.afterMethod(key, argument);
            case RUN -> service.run(key, argument);
            case HANDLE, BOUND_HANDLE, READ_HANDLE, AFTER_METHOD_HANDLE -> service.handle(key, form);
        }
    }
}
