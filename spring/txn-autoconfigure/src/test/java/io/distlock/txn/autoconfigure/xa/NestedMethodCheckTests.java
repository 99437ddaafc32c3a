package io.distlock.txn.autoconfigure.xa;

import static org.assertj.core.api.Assertions.assertThatNoException;

import org.junit.jupiter.api.Test;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.jta.JtaTransactionManager;

class NestedMethodCheckTests {

    /** Spring may parse the attribute only at the first call. */
    @Test
    void invalidAttributeDoesNotFailStartup() {
        DefaultListableBeanFactory beans = new DefaultListableBeanFactory();
        beans.registerSingleton("attributes", new AnnotationTransactionAttributeSource());
        beans.registerSingleton("manager", new JtaTransactionManager());
        beans.registerSingleton("reports", new ProxyFactory(new Reports()).getProxy());

        assertThatNoException().isThrownBy(new NestedMethodCheck(beans)::afterSingletonsInstantiated);
    }

    static class Reports {

        @Transactional(timeoutString = "unknown")
        public void unused() {}
    }
}
