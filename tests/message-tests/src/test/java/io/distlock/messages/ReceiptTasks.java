package io.distlock.messages;

import com.github.kagkarlsson.scheduler.task.FailureHandler.ExponentialBackoffFailureHandler;
import com.github.kagkarlsson.scheduler.task.Task;
import com.github.kagkarlsson.scheduler.task.TaskDescriptor;
import com.github.kagkarlsson.scheduler.task.helper.Tasks;
import java.time.Duration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The manual's recipe for db-scheduler. */
@Configuration(proxyBeanMethods = false)
class ReceiptTasks {

    static final TaskDescriptor<Void> RECEIPT = TaskDescriptor.of("receipt");

    @Bean
    Task<Void> sendReceipt(Webhooks webhooks) {
        return Tasks.oneTime(RECEIPT)
                .onFailure(new ExponentialBackoffFailureHandler<>(Duration.ofSeconds(1)))
                .execute((task, context) -> webhooks.post("receipts", task.getId()));
    }
}
