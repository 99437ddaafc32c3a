package io.distlock.txn.autoconfigure.web;

import io.distlock.spring.web.ProblemDetailsCondition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ControllerAdvice;

/**
 * Auto-configuration of problem details for the exceptions of distributed transactions, where Spring Boot makes problem details of its
 * own: with {@code spring.mvc.problemdetails.enabled} or {@code spring.webflux.problemdetails.enabled}.
 */
@AutoConfiguration
@ConditionalOnWebApplication
@ConditionalOnClass({ProblemDetail.class, ControllerAdvice.class})
@Conditional(ProblemDetailsCondition.class)
public final class DistributedTransactionProblemDetailsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    TransactionExceptionHandler transactionExceptionHandler() {
        return new TransactionExceptionHandler();
    }
}
