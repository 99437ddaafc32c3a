package io.distlock.lock.interceptor.session;

import io.distlock.spring.ConfigurationException;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.hibernate.boot.registry.StandardServiceInitiator;
import org.hibernate.boot.registry.StandardServiceRegistryBuilder;
import org.hibernate.engine.jdbc.internal.JdbcServicesImpl;
import org.hibernate.engine.jdbc.spi.JdbcServices;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.service.Service;
import org.hibernate.service.spi.ServiceContributor;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.sql.ast.tree.select.SelectStatement;
import org.hibernate.sql.exec.spi.JdbcSelectExecutor;
import org.hibernate.sql.results.jdbc.internal.JdbcValuesMappingProducerProviderStandard;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMapping;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducer;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMappingProducerProvider;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;

/**
 * Replaces the two services of Hibernate that translate and run selects. Hibernate has no event for an entity that a query finds in the session,
 * nor for a collection that it fetches. Hibernate loads this class as a Java service, in each application that has both jars.
 */
@SuppressWarnings("serial") // Hibernate serializes no service
public final class SessionServices implements ServiceContributor {

    /** The setting of Hibernate that leaves only the check at the flush. */
    static final String REFRESH = "distlock.refresh-entities";

    @Override
    public void contribute(StandardServiceRegistryBuilder services) {
        LockedSessions sessions = new LockedSessions();
        services.addService(LockedSessions.class, sessions);
        if (isEnabled(services.getSettings())) {
            services.addInitiator(new Initiator<>(JdbcServices.class, () -> new Executing(sessions)));
            services.addInitiator(new Initiator<>(JdbcValuesMappingProducerProvider.class, Translating::new));
        }
    }

    /** Fails the start if another library has replaced one of the services again, because reads under a lock would be stale. */
    static void requireInPlace(SessionFactoryImplementor factory) {
        if (isEnabled(factory.getProperties()) && !areInPlace(factory)) {
            throw new ConfigurationException(
                    "Locks cannot refresh JPA entities, because another library has replaced Hibernate's JdbcServices or JdbcValuesMappingProducerProvider",
                    "Remove that library, or set spring.jpa.properties.%s=false, and read under a lock only what was not loaded before."
                            .formatted(REFRESH));
        }
    }

    private static boolean isEnabled(Map<String, Object> settings) {
        return !"false".equalsIgnoreCase(String.valueOf(settings.get(REFRESH)).strip());
    }

    /** False if they are turned off, or another library has replaced one of them again. */
    static boolean areInPlace(SessionFactoryImplementor factory) {
        return factory.getJdbcServices() instanceof Executing
                && factory.getServiceRegistry().getService(JdbcValuesMappingProducerProvider.class)
                        instanceof Translating;
    }

    /** Keeps the fetches of a select with Hibernate's cached translation. */
    record FetchingSelect(JdbcValuesMappingProducer standard, Fetches fetches) implements JdbcValuesMappingProducer {

        @Override
        public JdbcValuesMapping resolve(
                JdbcValuesMetadata metadata, LoadQueryInfluencers influencers, SessionFactoryImplementor factory) {
            return standard.resolve(metadata, influencers, factory);
        }

        @Override
        public void addAffectedTableNames(Set<String> tables, SessionFactoryImplementor factory) {
            standard.addAffectedTableNames(tables, factory);
        }
    }

    private static final class Translating extends JdbcValuesMappingProducerProviderStandard {

        @Override
        public JdbcValuesMappingProducer buildMappingProducer(
                SelectStatement select, SessionFactoryImplementor factory) {
            JdbcValuesMappingProducer standard = super.buildMappingProducer(select, factory);
            Fetches fetches = Fetches.of(select, factory);
            return fetches.equals(Fetches.NONE) ? standard : new FetchingSelect(standard, fetches);
        }
    }

    private static final class Executing extends JdbcServicesImpl {

        private final JdbcSelectExecutor executor;

        Executing(LockedSessions sessions) {
            this.executor = SelectInterceptor.around(super.getJdbcSelectExecutor(), sessions);
        }

        @Override
        public JdbcSelectExecutor getJdbcSelectExecutor() {
            return executor;
        }
    }

    private record Initiator<S extends Service>(Class<S> role, Supplier<S> service)
            implements StandardServiceInitiator<S> {

        @Override
        public Class<S> getServiceInitiated() {
            return role;
        }

        @Override
        public S initiateService(Map<String, Object> settings, ServiceRegistryImplementor registry) {
            return service.get();
        }
    }
}
