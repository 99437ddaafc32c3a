package io.distlock.messages;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.Environment;

/**
 * Skips the auto-configuration of the packages in {@code shop.excluded-packages}, which only other tests need, and that of db-scheduler
 * unless a test enables it.
 */
final class ExcludedPackages implements AutoConfigurationImportFilter, EnvironmentAware {

    private final List<String> packages = new ArrayList<>();

    @Override
    public void setEnvironment(Environment environment) {
        packages.addAll(List.of(environment.getProperty("shop.excluded-packages", String[].class, new String[0])));
        if (!environment.getProperty("db-scheduler.enabled", Boolean.class, false)) {
            packages.add("com.github.kagkarlsson");
        }
    }

    @Override
    public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] included = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            String name = classes[i];
            included[i] = name == null || packages.stream().noneMatch(name::startsWith);
        }
        return included;
    }
}
