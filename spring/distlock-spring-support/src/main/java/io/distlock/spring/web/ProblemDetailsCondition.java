package io.distlock.spring.web;

import java.util.List;
import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Whether Spring Boot makes problem details of its own, for Spring MVC or WebFlux. An expression would say the same, and load a parser for it
 * at each start.
 */
public final class ProblemDetailsCondition extends SpringBootCondition {

    private static final ConditionMessage.Builder MESSAGE = ConditionMessage.forCondition("Problem details");

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        for (String name : List.of("spring.mvc.problemdetails.enabled", "spring.webflux.problemdetails.enabled")) {
            if (Binder.get(context.getEnvironment()).bind(name, Boolean.class).orElse(false)) {
                return ConditionOutcome.match(MESSAGE.foundExactly(name));
            }
        }
        return ConditionOutcome.noMatch(MESSAGE.because("they are not enabled"));
    }
}
