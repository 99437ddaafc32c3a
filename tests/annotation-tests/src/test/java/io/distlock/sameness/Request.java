package io.distlock.sameness;

import io.distlock.sameness.Model.LineId;
import io.distlock.sameness.Model.Tags;
import io.distlock.sameness.Model.Trait;
import io.distlock.sameness.Node.Step;
import jakarta.persistence.EntityGraph;
import jakarta.persistence.EntityManager;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Query;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionOperations;

/** Runs the steps of one request, and holds its variables. Confined to one thread. */
final class Request {

    final List<String> shown = new ArrayList<>();

    private final Model model;
    private final Instances instances;
    private final EntityManager entities;
    private final TransactionOperations transactions;
    private final Observer observer;
    private final Map<Integer, Object> orders = new TreeMap<>();
    private final Map<Integer, Object> savedLines = new TreeMap<>();
    private final List<Object> otherResults = new ArrayList<>();
    private int steps;

    /** @param transactions for the steps that need one, which a repository would begin */
    Request(Model model, EntityManager entities, TransactionOperations transactions, Observer observer) {
        this.model = model;
        this.instances = new Instances(model);
        this.entities = entities;
        this.transactions = transactions;
        this.observer = observer;
    }

    int steps() {
        return steps;
    }

    List<Object> variable(int id) {
        return Stream.ofNullable(orders.get(id)).toList();
    }

    List<Object> variables() {
        return Stream.of(orders.values(), savedLines.values(), otherResults)
                .flatMap(Collection::stream)
                .toList();
    }

    void run(Step step) {
        steps++;
        int id = step.order();
        switch (step.action()) {
            case FIND -> keep(entities.find(orderType(), id));
            case GET_REFERENCE -> reference(id);
            case FIND_FOR_UPDATE -> write(() -> keep(entities.find(orderType(), id, LockModeType.PESSIMISTIC_WRITE)));
            case FIND_WITH_GRAPH -> findWithGraph(id);
            case QUERY -> select("from Order# o where o.id = " + id);
            case QUERY_ALL -> select("from Order# o order by o.id");
            case QUERY_LINES -> keepOthers(query("from Line# l where " + linesOf(id) + " order by l.label"));
            case COUNT_LINES -> show(query("select count(l) from Line# l").getSingleResult());
            case FETCH_LINES -> select("from Order# o left join fetch o.lines where o.id = " + id);
            case FETCH_OPEN_LINES ->
                select("select o from Order# o join fetch o.lines l where l.state = 'open' and o.id = " + id);
            case FETCH_TAGS -> select("from Order# o left join fetch o.tags where o.id = " + id);
            case FETCH_ONE_TAG ->
                select("select o from Order# o join fetch o.tags t where %s = 'tag0' and o.id = %d"
                        .formatted(model.tags() == Tags.EMBEDDABLES ? "t.text" : "t", id));
            case QUERY_NATIVELY -> selectNatively(id, "score");
            case COMPUTE_SCORE -> selectNatively(id, "score + 400");
            case QUERY_REPORT ->
                keepOthers(entities.createNativeQuery(
                        model.named("SELECT 1 AS id, count(*) AS total FROM orders#"), Instances.type("Report")));
            case RENDER -> render();
            case CREATE -> create(id);
            case BULK_UPDATE -> update("update Order# o set o.amount = o.amount + 1000 where o.id = " + id);
            case BULK_UPDATE_LINES -> update("update Line# l set l.amount = l.amount + 1000 where " + linesOf(id));
            case WRITE_JOURNAL -> write(() -> entities.persist(instances.newEntity("Journal#", "id", steps)));
            case FLUSH -> write(entities::flush);
            default -> withOrder(id, order -> run(step.action(), id, order));
        }
    }

    private void run(Action action, int id, Object order) {
        switch (action) {
            case SHOW -> show(Instances.describe(order));
            case SHOW_LINES -> showLines(order);
            case SHOW_TAGS -> showTags(order);
            case DELETE -> delete(id, order);
            case RAISE_AMOUNT -> Fields.raise(order, "amount");
            case COUNT_VIEW -> Fields.raise(order, "views");
            case CHANGE_EMBEDDABLE -> Fields.raise(Fields.get(order, "address"), "floor");
            case CHANGE_CONVERTED -> Fields.elements(Fields.get(order, "flags")).add("flag" + steps);
            case CHANGE_ROUNDED -> changeRounded(order);
            case ADD_LINE -> addLine(order, instances.newLine(order, 50 + steps));
            case REMOVE_LINE ->
                lines(order).stream()
                        .min(Comparator.comparing(line -> Instances.label(open(line))))
                        .ifPresent(
                                line -> Fields.remove(Fields.get(order, "lines"), Instances.label(open(line)), line));
            case SHIP_LINES -> lines(order).forEach(line -> Fields.set(open(line), "state", "shipped"));
            case SUM_LINES -> sumLines(order);
            case SAVE_LINE -> saveLine(id, order);
            case ADD_SAVED_LINE -> Stream.ofNullable(savedLines.remove(id)).forEach(line -> addLine(order, line));
            case ADD_TAG -> instances.addTag(order, "added" + steps);
            case REMOVE_TAG ->
                tags(order).stream()
                        .min(Comparator.comparing(Instances::text))
                        .ifPresent(tag -> Fields.remove(Fields.get(order, "tags"), Instances.text(tag), tag));
            default -> throw new IllegalArgumentException(action.name());
        }
    }

    private void withOrder(int id, Consumer<Object> action) {
        if (!orders.containsKey(id)) {
            keep(entities.find(orderType(), id));
        }
        variable(id).forEach(order -> action.accept(open(order)));
    }

    /** Does what calling a getter does to a proxy. */
    private Object open(Object reference) {
        boolean loads = !Hibernate.isInitialized(reference);
        Object entity = Hibernate.unproxy(reference);
        if (loads) {
            observer.read(List.of(entity));
        }
        return entity;
    }

    private void keep(@Nullable Object order) {
        if (order == null) {
            show("no order");
        } else {
            observer.read(List.of(order));
            Object former = orders.put((Integer) Fields.get(open(order), "id"), order);
            if (former != null && Hibernate.unproxy(former) != Hibernate.unproxy(order)) {
                show("another instance");
            }
        }
    }

    private void keepOthers(Query query) {
        List<?> results = query.getResultList();
        observer.read(results);
        otherResults.addAll(results);
        show(results.size() + " results");
    }

    private void reference(int id) {
        if (id != Flow.NEW || orders.containsKey(id)) {
            Object reference = entities.getReference(orderType(), id);
            observer.read(List.of(reference));
            orders.put(id, reference);
        }
    }

    private void findWithGraph(int id) {
        EntityGraph<?> graph = entities.createEntityGraph(orderType());
        graph.addAttributeNodes("lines");
        keep(entities.find(orderType(), id, Map.of("jakarta.persistence.loadgraph", graph)));
    }

    private void select(String text) {
        ((List<?>) query(text).getResultList()).forEach(this::keep);
    }

    /** A native query cannot return an entity that spans tables by its column names, so such a model selects the lines. */
    private void selectNatively(int id, String score) {
        boolean selectsLines = model.has(Trait.JOINED);
        String table = model.named(selectsLines ? "line#" : "orders#");
        String sql = "SELECT %s, %s AS score FROM %s l WHERE %s ORDER BY label"
                .formatted(otherColumns(table), score, table, selectsLines ? linesOf(id) : "id = " + id);
        if (selectsLines) {
            keepOthers(entities.createNativeQuery(sql, Instances.type(model.named("Line#"))));
        } else {
            ((List<?>) entities.createNativeQuery(sql, orderType()).getResultList()).forEach(this::keep);
        }
    }

    private String otherColumns(String table) {
        List<String> columns = new ArrayList<>(List.of("id", "label", "amount"));
        if (table.startsWith("line")) {
            columns.add("state");
            columns.add(model.lines().isInverse() ? "order_id" : "");
            columns.add(
                    model.lineId() == LineId.ABSTRACT_AUDITABLE
                            ? "created_by_id, created_date, last_modified_by_id, last_modified_date"
                            : "");
        } else {
            columns.add("views, city, floor, flags");
            columns.add(model.has(Trait.VERSION) ? "version" : "");
            columns.add(model.has(Trait.AUDITING) ? "created, modified" : "");
            columns.add(model.has(Trait.ROUNDING) ? "price, code, details" : "");
            columns.add(model.has(Trait.COLUMN_DEFAULT) ? "tier" : "");
            columns.add(model.has(Trait.SINGLE_TABLE) ? "dtype, hours" : "");
        }
        columns.removeIf(String::isEmpty);
        return String.join(", ", columns);
    }

    private void create(int id) {
        if (!orders.containsKey(id)) {
            Object order = instances.newOrder(id);
            orders.put(id, order);
            write(() -> entities.persist(order));
        }
    }

    private void delete(int id, Object order) {
        lines(order); // the cascade reads them
        write(() -> entities.remove(order));
        orders.remove(id);
    }

    private void changeRounded(Object order) {
        if (model.has(Trait.ROUNDING)) {
            Fields.set(order, "price", steps + 1 / 3.0);
            Fields.set(order, "code", "c" + steps);
            Fields.set(order, "details", "{\"size\":" + (steps + 1) + "}");
        }
    }

    private void sumLines(Object order) {
        int sum = lines(order).stream()
                .mapToInt(line -> (Integer) Fields.get(open(line), "amount"))
                .sum();
        Fields.set(order, "amount", sum);
    }

    private void saveLine(int id, Object order) {
        Object line = instances.newLine(order, 50 + steps);
        savedLines.put(id, line);
        write(() -> entities.persist(line));
    }

    private void addLine(Object order, Object line) {
        if (!model.lines().name().contains("INVERSE_BAG")) {
            lines(order); // only an inverse bag accepts an element without being loaded
        }
        Fields.add(Fields.get(order, "lines"), Instances.label(line), line);
    }

    /** A restricted fetch leaves nulls in a list with an order column. */
    private List<Object> lines(Object order) {
        Object collection = Fields.get(order, "lines");
        boolean loads = !Hibernate.isInitialized(collection);
        List<Object> lines =
                Fields.elements(collection).stream().filter(Objects::nonNull).toList();
        if (loads) {
            observer.read(lines);
        }
        return lines;
    }

    private static List<Object> tags(Object order) {
        return Fields.elements(Fields.get(order, "tags")).stream()
                .filter(Objects::nonNull)
                .toList();
    }

    private void render() {
        for (Object variable : variables()) {
            Object entity = open(variable);
            show(Instances.describe(entity));
            if (Fields.has(entity, "lines")) {
                showLines(entity);
                showTags(entity);
            }
        }
    }

    private void showLines(Object order) {
        Stream<String> lines = lines(order).stream().map(line -> Instances.describe(open(line)));
        List<String> all = (model.lines().isOrdered() ? lines : lines.sorted()).toList();
        for (int i = 0; i < all.size(); i++) {
            show("lines[" + i + "] " + all.get(i));
        }
    }

    private void showTags(Object order) {
        Stream<String> tags = tags(order).stream().map(Instances::text);
        show("tags " + (model.tags().isOrdered() ? tags : tags.sorted()).toList());
    }

    private void show(Object value) {
        shown.add("in step " + steps + ": " + value);
    }

    private void update(String text) {
        write(() -> query(text).executeUpdate());
    }

    private void write(Runnable work) {
        transactions.executeWithoutResult(status -> work.run());
    }

    private Query query(String text) {
        return entities.createQuery(model.named(text));
    }

    private Class<?> orderType() {
        return Instances.type(model.named("Order#"));
    }

    private static String linesOf(int order) {
        return "l.label like 'line" + order + "%'";
    }
}
