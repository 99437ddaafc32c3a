package io.distlock.spring.settings;

import java.util.Optional;
import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Evaluates {@link ConditionalOnSwitch}. */
final class OnSwitchCondition extends SpringBootCondition {

    @Override
    public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
        MergedAnnotation<ConditionalOnSwitch> annotation =
                metadata.getAnnotations().get(ConditionalOnSwitch.class);
        String name = annotation.getString("value");
        Optional<Boolean> value = ValueBindHandler.booleanOf(context.getEnvironment(), name);
        boolean matches = value.map(found -> found == annotation.getBoolean("havingValue"))
                .orElse(annotation.getBoolean("matchIfMissing"));
        return new ConditionOutcome(
                matches,
                ConditionMessage.forCondition(ConditionalOnSwitch.class)
                        .because(name + " is " + value.map(String::valueOf).orElse("not set")));
    }
}
