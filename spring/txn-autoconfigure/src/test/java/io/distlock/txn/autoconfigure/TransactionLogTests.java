package io.distlock.txn.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class TransactionLogTests {

    private final Logger logger = (Logger) LoggerFactory.getLogger(TransactionLog.class);
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @Test
    void aTransactionCanBeFollowedByItsId() {
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.DEBUG);
        try {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            DistributedTransactionAutoConfiguration.class,
                            DistributedTransactionAdviceAutoConfiguration.class))
                    .withPropertyValues("distlock.txn.log.memory.allowed=true")
                    .withBean(Orders.class)
                    .run(context -> context.getBean(Orders.class).order());
        } finally {
            logger.detachAppender(lines);
            logger.setLevel(null);
        }

        List<String> messages =
                lines.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
        assertThat(messages).first().asString().endsWith(" begins: 'Orders.order'");
        String transaction = messages.get(0).substring(0, messages.get(0).indexOf(" begins"));
        assertThat(messages).contains(transaction + ": Committed").allMatch(line -> line.startsWith(transaction));
    }

    static class Orders {
        @DistributedTransaction
        public void order() {}
    }
}
