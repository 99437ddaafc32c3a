package io.distlock.spring.settings;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.ConfigProblem;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.DurationUnit;

/**
 * Reports each duration below {@code distlock} that has no unit. It does so before the value is bound, because a missing unit often explains
 * why the value is out of range. Thread-safe.
 */
final class DurationBindHandler extends AbstractBindHandler {

    private final Problems problems;

    DurationBindHandler(BindHandler parent, Problems problems) {
        super(parent);
        this.problems = problems;
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        if (ValueBindHandler.ROOT.isAncestorOf(name)
                && target.getType().resolve() == Duration.class
                && target.getAnnotation(DurationUnit.class) == null) {
            String text =
                    context.getBinder().bind(name, Bindable.of(String.class)).orElse("");
            DurationText.bareNumber(text)
                    .ifPresent(number -> problems.reportAtStartup(
                            ConfigProblem.DURATION_WITHOUT_UNIT, name, number, number, number));
        }
        return super.onStart(name, target, context);
    }
}
