package io.distlock.txn.autoconfigure.http.tomcat;

import io.distlock.spring.LibraryInternals;
import io.distlock.spring.settings.ValueBindHandler;
import org.apache.commons.logging.LogFactory;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.ConfigurationCondition;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches unless the {@link CommandEndpoint} is disabled, or this version of Tomcat lacks a member that it uses. */
public final class OnCommandEndpointCondition extends SpringBootCondition implements ConfigurationCondition {

    private static final String PROPERTY = "distlock.txn.http.server.tomcat-command-threads";

    /** Follows the conditions that test whether Tomcat is present. */
    @Override
    public ConfigurationPhase getConfigurationPhase() {
        return ConfigurationPhase.REGISTER_BEAN;
    }

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        if (!ValueBindHandler.booleanOf(context.getEnvironment(), PROPERTY).orElse(true)) {
            return ConditionOutcome.noMatch(PROPERTY + " is false");
        }
        boolean isSupported = LibraryInternals.of("Tomcat")
                .method(SocketWrapperBase.class, "getLock")
                .calledBy(getClass().getPackageName() + ".CommandEndpoint")
                .calledBy(getClass().getPackageName() + ".CommandProtocol")
                .checkOrWarn(LogFactory.getLog(getClass()), "Phase-two commands wait for a free request thread.");
        return new ConditionOutcome(isSupported, isSupported ? "Tomcat is supported" : "Tomcat is not supported");
    }
}
