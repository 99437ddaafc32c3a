package io.distlock.spring.settings;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.Rejection;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.ConfigurationException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.core.NestedExceptionUtils;

/**
 * Binds the durations below {@code distlock} as {@link DurationText} reads them, warns of numbers without a unit, and names the property
 * and what was typed where a duration is refused. Properties of the application are bound as ever. For one binding, so confined to its
 * thread.
 */
final class DurationBindHandler extends AbstractBindHandler {

    private static final ConfigurationPropertyName OURS = ConfigurationPropertyName.of("distlock");

    private final Map<ConfigurationPropertyName, Typed> durations = new LinkedHashMap<>();

    private final Problems problems;

    DurationBindHandler(BindHandler parent, Problems problems) {
        super(parent);
        this.problems = problems;
    }

    @Override
    public @Nullable Object onSuccess(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Object result) {
        if (isOurDuration(name, target) && result instanceof Duration value) {
            note(new Typed(name, text(name, context), value));
        }
        return super.onSuccess(name, target, context, result);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        if (isOurDuration(name, target) && Rejection.problemOf(error).isEmpty()) {
            return parse(name, text(name, context));
        }
        if (isOurs(name)) {
            nameRefused(NestedExceptionUtils.getMostSpecificCause(error));
        }
        return super.onFailure(name, target, context, error);
    }

    /** What Spring Boot did not understand. */
    private Duration parse(ConfigurationPropertyName name, String text) {
        Duration value;
        try {
            value = DurationText.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException("%s=%s is not a duration".formatted(name, text), DurationText.HELP);
        }
        note(new Typed(name, text, value));
        return value;
    }

    private void note(Typed duration) {
        if (durations.put(duration.name(), duration) == null) {
            duration.missingUnit().ifPresent(text -> problems.report(ConfigProblem.DURATION_WITHOUT_UNIT, text));
        }
    }

    /** The types that check a duration know neither the property nor what was typed, but they tell its value, and mostly its name. */
    private void nameRefused(Throwable refusal) {
        String reason = Objects.requireNonNullElse(refusal.getMessage(), "");
        if (!(refusal instanceof IllegalArgumentException) || refusal instanceof ConfigurationException) {
            return;
        }
        List<Typed> told = durations.values().stream()
                .filter(duration -> reason.contains(duration.value().toString()))
                .toList();
        if (told.isEmpty()) {
            return;
        }
        String uniform = reason.replace("-", "").toLowerCase(Locale.ROOT);
        List<Typed> named = told.stream()
                .filter(duration -> uniform.contains(duration.name().getLastElement(Form.UNIFORM)))
                .toList();
        List<Typed> refused = named.isEmpty() ? told : named;
        String action = refused.stream()
                .flatMap(duration -> duration.missingUnit().stream())
                .collect(Collectors.joining(". "));
        throw new ConfigurationException(
                refused.stream()
                        .map(Typed::toString)
                        .collect(Collectors.joining(", ", "", ": " + DurationText.readable(reason))),
                action.isEmpty() ? "Change it to what the message allows." : action + ".");
    }

    /** With its placeholders resolved. */
    private static String text(ConfigurationPropertyName name, BindContext context) {
        return context.getBinder().bind(name, Bindable.of(String.class)).orElse("");
    }

    private static boolean isOurDuration(ConfigurationPropertyName name, Bindable<?> target) {
        return isOurs(name) && target.getType().resolve() == Duration.class;
    }

    private static boolean isOurs(ConfigurationPropertyName name) {
        return OURS.equals(name) || OURS.isAncestorOf(name);
    }

    /** A property as it was typed, and what it means. */
    private record Typed(ConfigurationPropertyName name, String text, Duration value) {

        Optional<String> missingUnit() {
            return DurationText.missingUnit(text).map(advice -> this + " " + advice);
        }

        @Override
        public String toString() {
            return name + "=" + text;
        }
    }
}
