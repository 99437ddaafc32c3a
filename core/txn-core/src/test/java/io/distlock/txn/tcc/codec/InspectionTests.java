package io.distlock.txn.tcc.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.time.format.DateTimeFormatter;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** The checks of arguments and results leave correct programs alone. */
class InspectionTests {

    static final class Node {
        final List<Node> neighbors = new ArrayList<>();
    }

    static final class Formatter {
        final Object lock = new Object();
        final DateTimeFormatter format = DateTimeFormatter.ofPattern("yyyy");
    }

    static final class Order {
        @JsonIgnore
        List<String> history = new Unloaded();

        @Nullable
        List<String> lines;
    }

    static final class Filtered {
        int id = 1;

        @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = UnloadedFilter.class)
        List<String> history = new Unloaded();
    }

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public static final class Options {
        boolean notifies = true;
    }

    public static final class UnloadedFilter {
        @Override
        public boolean equals(Object value) {
            return value instanceof Unloaded;
        }

        @Override
        public int hashCode() {
            return 0;
        }
    }

    @JsonInclude(value = JsonInclude.Include.CUSTOM, valueFilter = UnloadedFilter.class)
    static class Base {}

    static final class Derived extends Base {
        List<String> history = new Unloaded();
    }

    private static final class Unloaded extends AbstractList<String> {
        @Override
        public String get(int index) {
            throw new AssertionError("loaded");
        }

        @Override
        public int size() {
            throw new AssertionError("loaded");
        }
    }

    /** Twenty objects that all refer to each other have more paths than could ever be walked. */
    @Test
    void comparisonOfADenseGraphEnds() {
        assertThat(FieldComparison.differences(denseGraph(), denseGraph())).isEmpty();
    }

    @Test
    void objectsOfTheJdkWithoutDataAreTheSame() {
        assertThat(FieldComparison.differences(new Formatter(), new Formatter()))
                .isEmpty();
    }

    @Test
    void ignoredFieldIsNotEnteredAndAnEmptyListForNullIsNoChange() {
        Order order = new Order();
        ArgumentSnapshot before = ArgumentSnapshot.of(List.of(order));

        order.lines = new ArrayList<>();
        assertThat(before.changedBesides(null)).isEmpty();

        order.lines.add("tea");
        assertThat(before.changedBesides(null)).hasValue(0);
        assertThat(before.changedBesides(order)).isEmpty();
    }

    @Test
    void ownInclusionRulesApplyToBothDigests() {
        Options silent = new Options();
        silent.notifies = false;

        assertThat(Digest.withoutDefaults("", new Filtered())).isEqualTo(Digest.of("", new Filtered()));
        assertThat(Digest.withoutDefaults("", new Derived())).isEqualTo(Digest.of("", new Derived()));
        assertThat(Digest.withoutDefaults("", silent)).isNotEqualTo(Digest.of("", new Options()));
    }

    @Test
    void argumentInsideTheResultIsReturned() {
        record Result(Object data) {}
        Order order = new Order();
        Order other = new Order();
        ArgumentSnapshot before = ArgumentSnapshot.of(List.of(order, other));

        order.lines = List.of("tea");
        assertThat(before.changedBesides(new Result(order))).isEmpty();

        other.lines = order.lines;
        assertThat(before.changedBesides(new Result(order))).hasValue(1);
    }

    @Test
    void emptyMapForNullIsNoChange() {
        AtomicReference<Map<String, String>> parameters = new AtomicReference<>();
        ArgumentSnapshot before = ArgumentSnapshot.of(List.of(parameters));

        parameters.set(Map.of());
        assertThat(before.changedBesides(null)).isEmpty();

        parameters.set(Map.of("id", "7"));
        assertThat(before.changedBesides(null)).hasValue(0);
    }

    private static Node denseGraph() {
        List<Node> nodes = Stream.generate(Node::new).limit(20).toList();
        nodes.forEach(node -> node.neighbors.addAll(nodes));
        return nodes.get(0);
    }
}
