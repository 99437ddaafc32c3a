package io.distlock.sameness;

import io.distlock.sameness.Model.LineId;
import io.distlock.sameness.Model.Tags;
import jakarta.persistence.EntityManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.hibernate.Hibernate;
import org.springframework.beans.BeanUtils;
import org.springframework.util.ClassUtils;

/** Creates and describes the entities of a model. */
record Instances(Model model) {

    private static final List<String> SHOWN = List.of(
            "label", "amount", "score", "state", "views", "flags", "version", "modified", "tier", "hours", "total");

    static Class<?> type(String name) {
        return ClassUtils.resolveClassName(Entities.OUTER + "$" + name, null);
    }

    static String label(Object line) {
        return (String) Fields.get(line, "label");
    }

    static String text(Object tag) {
        return tag instanceof String text ? text : (String) Fields.get(tag, "text");
    }

    /** Shows a value that the database rounds, pads or reformats in the same way before and after that. */
    static String describe(Object entity) {
        List<String> values = new ArrayList<>();
        SHOWN.stream()
                .filter(name -> Fields.has(entity, name))
                .forEach(name -> values.add(name + "=" + Fields.find(entity, name)));
        if (Fields.find(entity, "address") != null) {
            Object address = Fields.get(entity, "address");
            Object owner = Fields.find(address, "owner");
            values.add("floor=" + Fields.get(address, "floor"));
            values.addAll(owner == null || Hibernate.unproxy(owner) == entity ? List.of() : List.of("another parent"));
        }
        if (Fields.has(entity, "price")) {
            values.add(String.format(Locale.ROOT, "price=%.2f", (Double) Fields.get(entity, "price")));
            values.add(("code=" + Fields.get(entity, "code") + Fields.get(entity, "details")).replace(" ", ""));
        }
        return String.join(" ", values);
    }

    /** Stores the orders with which each flow starts. */
    void populate(EntityManager entities) {
        Map<Integer, Integer> sizes = Map.of(Flow.ORDINARY, 3, Flow.EMPTY, 0, Flow.SMALL, 1, Flow.LARGE, 40);
        new TreeMap<>(sizes).forEach((id, size) -> {
            Object order = newOrder(id);
            for (int i = 0; i < size; i++) {
                Object line = newLine(order, i);
                Fields.set(line, "state", i == 1 ? "cancelled" : "open");
                Fields.add(Fields.get(order, "lines"), label(line), line);
                addTag(order, "tag" + i);
            }
            entities.persist(order);
        });
    }

    Object newOrder(int id) {
        Object order = newEntity(model.hasSubclass() && id % 2 == 1 ? "Rush#" : "Order#", "id", id);
        Fields.set(order, "label", "order" + id);
        return order;
    }

    Object newLine(Object order, int number) {
        int id = (Integer) Fields.get(order, "id") * 100 + number;
        Object line = newEntity("Line#", "label", "line" + id);
        if (model.lineId() == LineId.ASSIGNED) {
            Fields.set(line, "id", (long) id);
        }
        if (model.lines().isInverse()) {
            Fields.set(line, "owner", order);
        }
        return line;
    }

    Object newEntity(String name, String field, Object value) {
        Object entity = BeanUtils.instantiateClass(type(model.named(name)));
        Fields.set(entity, field, value);
        return entity;
    }

    void addTag(Object order, String text) {
        Object tag = model.tags() == Tags.EMBEDDABLES ? newEntity("Tag", "text", text) : text;
        Fields.add(Fields.get(order, "tags"), text, tag);
    }
}
