package io.distlock.spring.settings;

import java.io.Serial;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;

/**
 * Binds two YAML forms below {@code distlock} that Spring Boot does not: a number or an empty value to a boolean, and a list to a
 * comma-separated string. Stateless.
 */
final class YamlValueBindHandler extends AbstractBindHandler {

    private static final ConfigurationPropertyName ROOT = ConfigurationPropertyName.of("distlock");

    YamlValueBindHandler(BindHandler parent) {
        super(parent);
    }

    @Override
    public <T> @Nullable Bindable<T> onStart(ConfigurationPropertyName name, Bindable<T> target, BindContext context) {
        if (ROOT.isAncestorOf(name) && target.getType().resolve() == String.class && isList(name, context)) {
            throw new ListValueException();
        }
        return super.onStart(name, target, context);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        if (error instanceof ListValueException) {
            return String.join(
                    ",",
                    context.getBinder()
                            .bind(name, Bindable.listOf(String.class))
                            .get());
        }
        Class<?> type = target.getType().resolve();
        if (ROOT.isAncestorOf(name) && (type == boolean.class || type == Boolean.class)) {
            String text =
                    context.getBinder().bind(name, Bindable.of(String.class)).orElse("");
            return BooleanProperty.parse(name.toString(), text).orElse(null);
        }
        return super.onFailure(name, target, context, error);
    }

    /** The source with the highest precedence decides. */
    private static boolean isList(ConfigurationPropertyName name, BindContext context) {
        ConfigurationPropertyName first = name.append("[0]");
        for (ConfigurationPropertySource source : context.getSources()) {
            if (source.getConfigurationProperty(name) != null) {
                return false;
            }
            if (source.getConfigurationProperty(first) != null) {
                return true;
            }
        }
        return false;
    }

    /** Leads to {@code onFailure}, the only callback that can supply a value that the binder did not find. */
    private static final class ListValueException extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1L;
    }
}
