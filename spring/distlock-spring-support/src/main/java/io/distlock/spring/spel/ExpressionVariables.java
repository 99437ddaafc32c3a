package io.distlock.spring.spel;

import io.distlock.spring.expression.ExpressionVariable;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;

/** Finds the application's variables by name. */
@FunctionalInterface
public interface ExpressionVariables {

    ExpressionVariables NONE = name -> Optional.empty();

    Optional<ExpressionVariable> find(String name);

    /** Obtains a bean only during evaluation, so it can have any scope and can depend on the annotated bean. */
    static ExpressionVariables of(BeanFactory beans) {
        return name -> beans.containsBean(name) && beans.isTypeMatch(name, ExpressionVariable.class)
                ? Optional.of(
                        () -> beans.getBean(name, ExpressionVariable.class).value())
                : Optional.empty();
    }
}
