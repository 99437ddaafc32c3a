package io.distlock.txn.autoconfigure.interceptor;

import java.lang.reflect.Type;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.beans.factory.aot.BeanRegistrationAotContribution;
import org.springframework.beans.factory.aot.BeanRegistrationAotProcessor;
import org.springframework.beans.factory.support.RegisteredBean;

/** Lets {@code businessKey} read the properties of arguments in a native image. */
final class BusinessKeyAotProcessor implements BeanRegistrationAotProcessor {

    @Override
    public @Nullable BeanRegistrationAotContribution processAheadOfTime(RegisteredBean bean) {
        Class<?> type = bean.getBeanClass();
        Type[] arguments = DistributedTransactionValidator.annotatedMethods(type).stream()
                .filter(method -> !DistributedTransactionAttributeSource.findAnnotation(method, type)
                        .orElseThrow()
                        .businessKey()
                        .isEmpty())
                .flatMap(method -> Stream.of(method.getGenericParameterTypes()))
                .toArray(Type[]::new);
        return arguments.length == 0
                ? null
                : (generation, code) -> new BindingReflectionHintsRegistrar()
                        .registerReflectionHints(generation.getRuntimeHints().reflection(), arguments);
    }
}
