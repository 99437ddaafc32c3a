package io.distlock.lock.interceptor;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.diagnostics.catalog.AnnotationProblem;
import io.distlock.lock.DistributedLock;
import io.distlock.lock.interceptor.operation.DistributedLockConfigurationException;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Lazy;

/** What would fail at every call is refused before the first. */
@ExtendWith(OutputCaptureExtension.class)
class StartChecksTests {

    @Test
    void propertyThatARecordDoesNotHaveIsRefused() {
        DistributedLockConfigurationException failure = Application.startFailure(Misspelt.class);

        assertThat(failure.problem()).contains("#order.skuu", "'skuu'", "Order");
        assertThat(failure.action()).isEqualTo("Did you mean 'sku'?");
    }

    @Test
    void propertyThatASubclassMayHaveIsWarnedOf(CapturedOutput output) {
        Application.start(OfSubclass.class).close();

        assertThat(output)
                .contains("'skuu'", AnnotationProblem.UNKNOWN_EXPRESSION_PROPERTY.tag(), "Did you mean 'sku'?");
    }

    @ParameterizedTest
    @ValueSource(classes = {WholeOrder.class, ListOfOrders.class, NoCondition.class})
    void typeThatCanNeverFitIsRefused(Class<?> bean) {
        assertThat(Application.startFailure(bean).problem()).contains("gives ");
    }

    @Test
    void typesThatMayFitArePassed() {
        Application.start(Fitting.class).close();
    }

    @Test
    void wordWithoutQuotesIsExplained() {
        assertThat(Application.startFailure(NoQuotes.class).action())
                .contains("For the text itself write 'all', in quotes");
    }

    @Test
    void mistakeInALazyBeanIsRefusedAtTheStart() {
        assertThat(Application.startFailure(LazyBean.class).problem()).contains("'skuu'");
    }

    @Test
    void finalClassIsRefused() {
        assertThat(Application.startFailure(FinalBean.class).problem()).contains("final class");
    }

    record Order(String sku, Optional<LocalDate> day) {}

    static class Item {
        public String getSku() {
            return "";
        }
    }

    interface Identified {}

    static class Misspelt {
        @DistributedLock(name = "stock", key = "#order.skuu")
        public void take(Order order) {}
    }

    static class OfSubclass {
        @DistributedLock(name = "stock", key = "#item.skuu")
        public void take(Item item) {}
    }

    static class WholeOrder {
        @DistributedLock(name = "stock", key = "#order")
        public void take(Order order) {}
    }

    static class ListOfOrders {
        @DistributedLock(name = "stock", keys = "#orders")
        public void take(List<Order> orders) {}
    }

    static class NoCondition {
        @DistributedLock(name = "stock", condition = "#order.sku")
        public void take(Order order) {}
    }

    static class Fitting {
        @DistributedLock(name = "stock", key = "#order.day", condition = "#order.sku.empty")
        public void day(Order order) {}

        @DistributedLock(name = "stock", key = "{#id, #item.sku}")
        public void interfaceOfAnEnum(Identified id, Item item) {}

        @DistributedLock(name = "stock", key = "#generic.anything")
        public <T extends Item> void generic(T generic) {}

        @DistributedLock(name = "stock", keys = "#orders.![sku]")
        public void several(List<Order> orders) {}
    }

    static class NoQuotes {
        @DistributedLock(name = "stock", key = "all")
        public void take() {}
    }

    @Lazy
    static class LazyBean {
        @DistributedLock(name = "stock", key = "#order.skuu")
        public void take(Order order) {}
    }

    static final class FinalBean {
        @DistributedLock(name = "stock")
        public void take() {}
    }
}
