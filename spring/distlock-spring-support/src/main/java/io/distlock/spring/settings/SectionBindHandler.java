package io.distlock.spring.settings;

import io.distlock.spring.ConfigurationException;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.convert.ConverterNotFoundException;

/**
 * Says what to write where a section below {@code distlock} has a value, as {@code DISTLOCK_TXN_HTTP_TARGETS_ORDERS=http://orders}, which
 * lacks {@code _URL}. Stateless.
 */
final class SectionBindHandler extends AbstractBindHandler {

    SectionBindHandler(BindHandler parent) {
        super(parent);
    }

    @Override
    public @Nullable Object onFailure(
            ConfigurationPropertyName name, Bindable<?> target, BindContext context, Exception error) throws Exception {
        Class<?> type = target.getType().resolve();
        if (error instanceof ConverterNotFoundException
                && type != null
                && type.isRecord()
                && ValueBindHandler.ROOT.isAncestorOf(name)) {
            // the value may be a secret
            throw new ConfigurationException(
                    "%s has a value, and is a section with settings of its own".formatted(name),
                    "Write which setting is meant: "
                            + Arrays.stream(type.getRecordComponents())
                                    .map(setting -> name + "." + DataObjectPropertyName.toDashedForm(setting.getName()))
                                    .collect(Collectors.joining(", "))
                            + ". As environment variables they begin with "
                            + name.toString()
                                    .replace("-", "")
                                    .replaceAll("[.\\[\\]]+", "_")
                                    .toUpperCase(Locale.ROOT)
                            + "_.");
        }
        return super.onFailure(name, target, context, error);
    }
}
