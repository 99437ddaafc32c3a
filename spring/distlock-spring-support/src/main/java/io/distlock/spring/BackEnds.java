package io.distlock.spring;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Finds what engines work on by its name: the beans of the application first, then the types that factories make. Thread-safe.
 *
 * @param <B> what engines work on, such as a store of locks
 * @param <F> makes back ends of one type
 */
public final class BackEnds<B, F> {

    private final Class<B> type;
    private final ListableBeanFactory beans;
    private final ObjectProvider<F> factories;
    private final Function<F, String> typeOf;
    private final Map<String, String> canonicalNames = new ConcurrentHashMap<>();

    /** @param typeOf name of the type that a factory makes */
    public BackEnds(Class<B> type, ListableBeanFactory beans, ObjectProvider<F> factories, Function<F, String> typeOf) {
        this.type = type;
        this.beans = beans;
        this.factories = factories;
        this.typeOf = typeOf;
    }

    /** The one that is configured, else the only bean, else the first type that the application is set up for. */
    public Optional<String> defaultName(@Nullable String configured, Predicate<F> isConfigured) {
        if (configured != null && !configured.isBlank()) {
            return Optional.of(canonicalName(configured));
        }
        List<String> own = ownNames();
        return own.size() == 1
                ? Optional.of(own.get(0))
                : factories.orderedStream().filter(isConfigured).map(typeOf).findFirst();
    }

    /** The registered spelling of a name in any letter case. An exact, unknown or ambiguous name is returned unchanged. */
    public String canonicalName(String name) {
        String cached = canonicalNames.get(name);
        if (cached != null) {
            return cached;
        }
        List<String> matches =
                names().stream().filter(name.strip()::equalsIgnoreCase).toList();
        String canonical = matches.size() == 1 ? matches.get(0) : name;
        if (matches.contains(canonical)) {
            canonicalNames.put(name, canonical);
        }
        return canonical;
    }

    /** The bean of that name. */
    public Optional<B> bean(String name) {
        return ownNames().contains(name) ? Optional.of(beans.getBean(name, type)) : Optional.empty();
    }

    /** Whether a bean of the application has that name. Makes none. */
    public boolean isBean(String name) {
        return ownNames().contains(name);
    }

    /** What makes back ends of the type that the name stands for. */
    public Optional<F> factory(String name) {
        for (F factory : factories.orderedStream().toList()) {
            if (typeOf.apply(factory).equals(name)) {
                return Optional.of(factory);
            }
        }
        return Optional.empty();
    }

    /** Names of all beans and types. */
    public Set<String> names() {
        Set<String> names = new TreeSet<>(ownNames());
        names.addAll(factories.orderedStream().map(typeOf).toList());
        return names;
    }

    /** Names of the beans of the application. */
    public List<String> ownNames() {
        return Arrays.asList(beans.getBeanNamesForType(type, true, false));
    }
}
