package io.distlock.txn.autoconfigure.idempotency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.mockito.Mockito.mock;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.distlock.diagnostics.catalog.IdempotencyProblem;
import io.distlock.txn.Idempotent;
import io.distlock.txn.autoconfigure.VisibleWarnings;
import jakarta.persistence.EntityManagerFactory;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.core.PriorityOrdered;
import org.springframework.http.ResponseEntity;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.samples.Visit;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.multipart.MultipartFile;

@Tag("slow")
class IdempotentStartupTests {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    IdempotencyAutoConfiguration.class,
                    TransactionAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class))
            .withBean(
                    DataSource.class,
                    () -> new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1"))
            .withPropertyValues("distlock.txn.idempotency.enabled=true");

    static Stream<Arguments> mistakes() {
        return Stream.of(
                arguments(NoTransaction.class, "has no transaction"),
                arguments(ReadOnly.class, "has no transaction"),
                arguments(Supports.class, "has no transaction"),
                arguments(UnknownVariable.class, "#requestId"),
                arguments(OpenResult.class, "cannot be restored"),
                arguments(Response.class, "cannot be restored"),
                arguments(Later.class, "not complete when its transaction ends"),
                arguments(Transport.class, "HttpServletRequest cannot be compared"),
                arguments(FileArray.class, "MultipartFile[] cannot be compared"),
                arguments(FileList.class, "MultipartFile> cannot be compared"),
                arguments(HeaderMap.class, "cannot be compared"),
                arguments(AllHeaders.class, "MessageHeaders cannot be compared"),
                arguments(Lines.class, "Iterator<java.lang.String> cannot be compared"),
                arguments(LineStream.class, "Stream<java.lang.String> cannot be compared"),
                arguments(Final.class, "cannot intercept"),
                arguments(SameName.class, IdempotencyProblem.SAME_NAME.tag()));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void mistakeFailsStartup(Class<?> bean, String message) {
        runner.withBean(bean).run(context -> assertThat(context).getFailure().hasStackTraceContaining(message));
    }

    @Test
    void selfInvocationFailsStartup() {
        runner.withBean(SelfInvocation.class)
                .run(context ->
                        assertThat(context).getFailure().message().containsPattern("@Idempotent on .*SelfInvocation"));
    }

    @Test
    void selfInvocationFromAnotherIdempotentMethodFailsStartup() {
        runner.withBean(Batch.class)
                .run(context ->
                        assertThat(context).getFailure().message().containsPattern("@Idempotent on .*Batch.run"));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void callOfTheOverriddenMethodDoesNotWarn(CapturedOutput output) {
        runner.withBean(Overriding.class).run(context -> {
            assertThat(context).hasNotFailed();
            assertThat(output).doesNotContain("@Idempotent on");
        });
    }

    @Test
    void classOfASpringSampleIsData() {
        runner.withBean(Clinic.class).run(context -> assertThat(context).hasNotFailed());
    }

    static class Clinic {
        @Idempotent(key = "#visit.id")
        @Transactional
        public void book(Visit visit) {}
    }

    @Test
    void mistakeInALazyBeanFailsStartup() {
        runner.withBean("lazy", NoTransaction.class, NoTransaction::new, bean -> bean.setLazyInit(true))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("has no transaction"));
    }

    @Test
    void annotationWithoutThePropertyFailsStartup() {
        runner.withPropertyValues("distlock.txn.idempotency.enabled=false")
                .withBean(Valid.class)
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("idempotency is not enabled"));
    }

    @Test
    void retentionBelowTheMinimumFailsStartup() {
        runner.withPropertyValues("distlock.txn.idempotency.retention=24ms")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("retention is 24 ms"));
    }

    @Test
    void adviceRunsInsideTheTransactionWhateverTheOrder() {
        runner.withBean(AdvisorFirst.class).withBean(Valid.class).run(context -> {
            Valid bean = context.getBean(Valid.class);

            assertThat(((Advised) bean).getAdvisors()).endsWith(context.getBean(IdempotentAdvisor.class));
            assertThat(bean.next("a")).isEqualTo(bean.next("a"));
        });
    }

    /** Applications with Apache Shiro declare this second proxy creator. */
    @Test
    void beanWithTwoProxiesRecordsItsRequestOnce() {
        DefaultAdvisorAutoProxyCreator second = new DefaultAdvisorAutoProxyCreator();
        second.setProxyTargetClass(true);

        runner.withBean(DefaultAdvisorAutoProxyCreator.class, () -> second)
                .withBean(Valid.class)
                .run(context -> {
                    Valid bean = context.getBean(Valid.class);

                    assertThat(bean.next("a")).isEqualTo(bean.next("a"));
                });
    }

    @Test
    void principalWithoutANameIsReported() {
        class User {}
        runner.withBean(Valid.class).run(context -> {
            SecurityContextHolder.getContext().setAuthentication(new TestingAuthenticationToken(new User(), ""));
            try {
                assertThatThrownBy(() -> context.getBean(Valid.class).next("a"))
                        .hasMessageContainingAll(
                                IdempotencyProblem.UNNAMED_PRINCIPAL.tag(),
                                User.class.getName(),
                                "AuthenticatedPrincipal");
            } finally {
                SecurityContextHolder.clearContext();
            }
        });
    }

    @Test
    void resultThatLosesAFieldInJsonIsRejected() {
        runner.withBean(Receipts.class).run(context -> assertThatThrownBy(
                        () -> context.getBean(Receipts.class).masked("a"))
                .hasMessageContainingAll(IdempotencyProblem.RESULT_CHANGED.tag(), "card"));
    }

    @Test
    @ExtendWith({OutputCaptureExtension.class, VisibleWarnings.class})
    void storedFieldThatTheResultNoLongerHasIsReported(CapturedOutput output) {
        runner.withBean(Receipts.class).run(context -> {
            Receipts receipts = context.getBean(Receipts.class);
            receipts.issue("a");
            new JdbcTemplate(context.getBean(DataSource.class))
                    .update("UPDATE distlock_txn_request SET result = REPLACE(result, 'item', 'formerName')");

            assertThat(receipts.issue("a").item()).isNull();
            assertThat(output).contains(IdempotencyProblem.FIELD_REMOVED.tag(), "formerName");
        });
    }

    @Test
    void jpaWithoutADialectFailsStartup() {
        JpaTransactionManager manager = new JpaTransactionManager(mock(EntityManagerFactory.class));
        manager.setDataSource(mock(DataSource.class));

        runner.withBean(JpaTransactionManager.class, () -> manager)
                .withBean(Valid.class)
                .run(context ->
                        assertThat(context).getFailure().hasMessageContaining("does not expose a JDBC connection"));
    }

    static class AdvisorFirst implements BeanPostProcessor, PriorityOrdered {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            if (bean instanceof IdempotentAdvisor advisor) {
                advisor.setOrder(0);
            }
            return bean;
        }

        @Override
        public int getOrder() {
            return 0;
        }
    }

    static class Valid {

        @Idempotent(key = "#id")
        @Transactional
        public UUID next(String id) {
            return UUID.randomUUID();
        }
    }

    record Receipt(String item) {}

    record MaskedReceipt(String item, @JsonIgnore String card) {}

    @Transactional
    static class Receipts {

        @Idempotent(key = "#id")
        public Receipt issue(String id) {
            return new Receipt("tea");
        }

        @Idempotent(key = "#id")
        public MaskedReceipt masked(String id) {
            return new MaskedReceipt("tea", "4711");
        }
    }

    static class NoTransaction {

        @Idempotent(key = "#id")
        public void run(String id) {}
    }

    static class ReadOnly {

        @Idempotent(key = "#id")
        @Transactional(readOnly = true)
        public void run(String id) {}
    }

    static class Supports {

        @Idempotent(key = "#id")
        @Transactional(propagation = Propagation.SUPPORTS)
        public void run(String id) {}
    }

    @Transactional
    static class UnknownVariable {

        @Idempotent(key = "#requestId")
        public void run(String id) {}
    }

    @Transactional
    static class OpenResult {

        @Idempotent(key = "#id")
        public Object run(String id) {
            return id;
        }
    }

    @Transactional
    static class Response {

        @Idempotent(key = "#id")
        public ResponseEntity<String> run(String id) {
            return ResponseEntity.ok(id);
        }
    }

    @Transactional
    static class Later {

        @Idempotent(key = "#id")
        public CompletableFuture<String> run(String id) {
            return CompletableFuture.completedFuture(id);
        }
    }

    @Transactional
    static class Transport {

        @Idempotent(key = "#id")
        public void run(String id, HttpServletRequest request) {}
    }

    @Transactional
    static class FileArray {

        @Idempotent(key = "#id")
        public void run(String id, MultipartFile[] files) {}
    }

    @Transactional
    static class FileList {

        @Idempotent(key = "#id")
        public void run(String id, List<MultipartFile> files) {}
    }

    @Transactional
    static class HeaderMap {

        @Idempotent(key = "#id")
        public void run(String id, @Headers Map<String, Object> headers) {}
    }

    @Transactional
    static class AllHeaders {

        @Idempotent(key = "#id")
        public void run(String id, MessageHeaders headers) {}
    }

    @Transactional
    static class Lines {

        @Idempotent(key = "#id")
        public void run(String id, Iterator<String> lines) {}
    }

    @Transactional
    static class LineStream {

        @Idempotent(key = "#id")
        public void run(String id, Stream<String> lines) {}
    }

    @Transactional
    static class Final {

        @Idempotent(key = "#id")
        public final void run(String id) {}
    }

    @Transactional
    static class SameName {

        @Idempotent(name = "ship", key = "#id")
        public void ship(String id) {}

        @Idempotent(name = "ship", key = "#id")
        public void bill(String id) {}
    }

    @Transactional
    static class SelfInvocation {

        public void receive(String id) {
            run(id);
        }

        @Idempotent(key = "#id")
        public void run(String id) {}
    }

    @Transactional
    static class Batch {

        @Idempotent(key = "#batchId")
        public void runAll(String batchId, List<String> ids) {
            for (String id : ids) {
                run(id);
            }
        }

        @Idempotent(key = "#id")
        public void run(String id) {}
    }

    static class Overriding extends Valid {

        @Override
        public UUID next(String id) {
            return super.next(id.trim());
        }
    }
}
