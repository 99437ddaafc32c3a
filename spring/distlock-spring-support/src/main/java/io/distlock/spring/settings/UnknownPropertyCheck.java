package io.distlock.spring.settings;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.ConfigProblem;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.NativeDetector;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Reports properties below {@code distlock} that nothing binds and no placeholder refers to. It rejects misspellings of a known name and
 * each {@link ForeignProperty}, and warns of the others, which may be meant for another service or release. Runs before beans are created,
 * because such a name often explains a later failure. Never reports values, which may be secrets.
 */
final class UnknownPropertyCheck implements BeanFactoryPostProcessor {

    private static final Log logger = LogFactory.getLog(UnknownPropertyCheck.class);
    private static final Pattern NAME = Pattern.compile("(?i)distlock[._\\[].*[a-z0-9].*");
    private static final Pattern INDEX = Pattern.compile("\\[\\d+]$");

    /** Properties that no longer exist, with the nearest substitute. */
    private static final Map<String, String> REMOVED =
            Map.of("distlock.txn.local.enabled", "distlock.txn.xa.non-xa-data-sources");

    private final ConfigurableEnvironment environment;

    /** This is no record, because Spring publishes its text as a startup tag, and that of an environment can have values. */
    UnknownPropertyCheck(ConfigurableEnvironment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        if (NativeDetector.inNativeImage()) {
            return;
        }
        List<KnownProperty> known = new ArrayList<>(KnownProperties.ofBeans(beans));
        List<Candidate> unbound = PropertyEntry.allOf(environment)
                .filter(entry ->
                        NAME.matcher(entry.name()).matches() || (hasWrongPrefix(entry) && !entry.isBoundIn(beans)))
                .map(Candidate::new)
                .filter(candidate -> !candidate.isIn(known))
                .toList();
        boolean hasLocks = known.stream().anyMatch(property -> property.name().equals("distlock.store"));
        List<Candidate> candidates = hasLocks ? rejectForeign(unbound, beans) : unbound;
        if (candidates.isEmpty()) {
            return;
        }
        List<KnownProperty> documented = KnownProperties.ofMetadata(Objects.requireNonNullElse(
                beans.getBeanClassLoader(), getClass().getClassLoader()));
        if (documented.isEmpty()) {
            logger.info(
                    "Property names are not checked: the configuration metadata of distlock is not on the class path");
            return;
        }
        known.addAll(documented);
        report(
                candidates.stream()
                        .filter(candidate -> !candidate.isIn(known) && candidate.isMeantFor(known))
                        .filter(candidate -> !candidate.entry().isEmpty()
                                && !candidate.entry().isReferencedIn(environment))
                        .toList(),
                known,
                beans);
    }

    /** Returns the candidates that have other names. */
    private List<Candidate> rejectForeign(List<Candidate> candidates, ListableBeanFactory beans) {
        List<Candidate> others = new ArrayList<>();
        for (Candidate candidate : candidates) {
            PropertyEntry entry = candidate.entry();
            Optional<String> replacement = candidate.replacement();
            if (replacement.isEmpty()) {
                others.add(candidate);
            } else if (!entry.isEmpty() && !entry.isReferencedIn(environment) && !entry.isNamedIn(beans)) {
                ApplicationProblems.of(beans)
                        .reportAtStartup(ConfigProblem.FOREIGN_PROPERTY, candidate.label(), replacement.get());
            }
        }
        return others;
    }

    /** Such an entry is reported only if the rest of its name is known. */
    private static boolean hasWrongPrefix(PropertyEntry entry) {
        String root = entry.name()
                .replaceFirst("^(spring|server)\\.(?=distlock\\.)", "")
                .split("\\.", 2)[0];
        return !entry.isOfProcess()
                && !NAME.matcher(entry.name()).matches()
                && root.length() > 5
                && NearestName.of(root, List.of("distlock")).isPresent();
    }

    private static void report(List<Candidate> unknown, List<KnownProperty> known, ListableBeanFactory beans) {
        Problems problems = ApplicationProblems.of(beans);
        Set<String> unused = new LinkedHashSet<>();
        for (Candidate candidate : unknown) {
            Optional<String> intended = candidate.entry().isOfProcess() ? Optional.empty() : candidate.intended(known);
            if (intended.isEmpty() && !hasWrongPrefix(candidate.entry())) {
                unused.add("%s is not a known property and has no effect; the nearest name is %s."
                        .formatted(candidate.label(), candidate.nearest(known)));
            } else if (intended.isPresent()
                    && !PropertyEntry.isReferencedIn(beans, candidate.entry().name())) {
                problems.reportAtStartup(ConfigProblem.UNKNOWN_PROPERTY, candidate.label(), intended.get());
            }
        }
        if (!unused.isEmpty()) {
            problems.reportAtStartup(ConfigProblem.UNUSED_PROPERTY, String.join(" ", unused));
        }
    }

    private record Candidate(PropertyEntry entry) {

        boolean isIn(List<KnownProperty> known) {
            List<String> elements = elementsOf(entry.name());
            return known.stream()
                    .anyMatch(property ->
                            isVariable() ? property.matchesVariable(entry.name()) : property.matches(elements));
        }

        /** Other tools also define variables and system properties with this prefix, as Kubernetes does for each service. */
        boolean isMeantFor(List<KnownProperty> known) {
            if (known.stream().anyMatch(property -> property.resembles(entry.name()))) {
                return true;
            }
            if (entry.isSystemProperty()) {
                String section = elements().stream().limit(2).collect(Collectors.joining(".", "", "."));
                return known.stream().anyMatch(property -> property.name().startsWith(section));
            }
            return !isVariable();
        }

        /** The property to set instead, if this is a {@link ForeignProperty}. */
        Optional<String> replacement() {
            return ForeignProperty.all().stream()
                    .filter(foreign -> isIn(List.of(foreign.name())))
                    .map(ForeignProperty::replacement)
                    .findFirst();
        }

        /** The name, which is the same for all elements of a list. */
        String label() {
            return INDEX.matcher(entry.name()).replaceFirst("[*]");
        }

        /** The known name from which this one differs by typing errors, or by a missing section, or which replaces it. */
        Optional<String> intended(List<KnownProperty> known) {
            // No edit distance relates the word to its abbreviation.
            String typed = String.join(".", elements())
                    .replaceFirst("^(spring|server)\\.", "")
                    .replaceFirst("^distlock\\.transactions?\\.", "distlock.txn.");
            String substitute = REMOVED.get(typed);
            if (substitute != null) {
                return Optional.of(substitute).filter(namesOf(known)::contains);
            }
            return NearestName.of(typed, namesOf(known)).or(() -> known.stream()
                    .filter(property -> property.addsSectionTo(typed))
                    .map(KnownProperty::name)
                    .findFirst());
        }

        String nearest(List<KnownProperty> known) {
            List<String> elements = elements();
            List<String> names = namesOf(known);
            // A name under a wrong section usually keeps its last element.
            String last = NearestName.uniform("." + elements.get(elements.size() - 1));
            List<String> sameEnding = names.stream()
                    .filter(other -> NearestName.uniform(other).endsWith(last))
                    .toList();
            return intended(known)
                    .or(() ->
                            NearestName.closest(String.join(".", elements), sameEnding.isEmpty() ? names : sameEnding))
                    .orElseThrow();
        }

        private List<String> namesOf(List<KnownProperty> known) {
            List<String> elements = elements();
            return known.stream().map(property -> property.withKeysOf(elements)).toList();
        }

        private boolean isVariable() {
            return entry.source() instanceof SystemEnvironmentPropertySource
                    && !entry.name().contains(".");
        }

        /** The elements of the name, without the index of a list. */
        private List<String> elements() {
            return elementsOf(INDEX.matcher(entry.name()).replaceFirst(""));
        }

        private List<String> elementsOf(String name) {
            ConfigurationPropertyName parsed = ConfigurationPropertyName.adapt(name, isVariable() ? '_' : '.');
            return IntStream.range(0, parsed.getNumberOfElements())
                    .mapToObj(i -> parsed.getElement(i, ConfigurationPropertyName.Form.DASHED)
                            .replace('/', '-'))
                    .toList();
        }
    }
}
