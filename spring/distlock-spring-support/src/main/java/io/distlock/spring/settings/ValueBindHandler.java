package io.distlock.spring.settings;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConversionException;
import org.springframework.core.env.Environment;

/**
 * Binds the documented values below {@code distlock} that Spring Boot has no converter for: a YAML number or an empty value as a boolean, and
 * the forms of {@link DurationText} as a duration. A converter would also change the application's own properties. Stateless.
 */
public final class ValueBindHandler extends AbstractBindHandler {

    static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("distlock");

    public ValueBindHandler(BindHandler parent) {
        super(parent);
    }

    /** Binds one boolean below {@code distlock}, for use before beans exist. Returns empty if it is missing or blank. */
    public static Optional<Boolean> booleanOf(Environment environment, String name) {
        return Optional.ofNullable(Binder.get(environment)
                .bind(name, Bindable.of(Boolean.class), new ValueBindHandler(DEFAULT))
                .orElse(null));
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        Class<?> type = target.getBoxedType().resolve();
        if (error instanceof ConversionException
                && ROOT.isAncestorOf(name)
                && (type == Boolean.class || type == Duration.class)) {
            String text =
                    context.getBinder().bind(name, Bindable.of(String.class)).orElse("");
            if (text.isBlank()) {
                return null;
            }
            return type == Duration.class ? DurationText.parse(text) : text; // the binder converts the text
        }
        return super.onFailure(name, target, context, error);
    }
}
