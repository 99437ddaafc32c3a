package io.distlock.txn.test;

import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.support.AbstractTestExecutionListener;

/** Clears {@link RecordedMessages} before each test, because tests share their context. Stateless. */
final class RecordMessagesTestExecutionListener extends AbstractTestExecutionListener {

    @Override
    public void beforeTestMethod(TestContext test) {
        if (TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), RecordMessages.class)) {
            test.getApplicationContext().getBean(RecordedMessages.class).clear();
        }
    }
}
