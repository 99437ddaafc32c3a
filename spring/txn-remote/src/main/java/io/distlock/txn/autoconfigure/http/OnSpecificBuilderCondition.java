package io.distlock.txn.autoconfigure.http;

import java.util.Objects;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.core.type.MethodMetadata;
import org.springframework.util.ClassUtils;

/** Matches if the builder interface that a bean method returns {@linkplain DeclaredBeans#needsPrimary needs a primary bean}. */
public final class OnSpecificBuilderCondition implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        String builder = ((MethodMetadata) metadata).getReturnTypeName();
        return new DeclaredBeans(Objects.requireNonNull(context.getBeanFactory()))
                .needsPrimary(ClassUtils.resolveClassName(builder, context.getClassLoader()));
    }
}
