package io.distlock.neighbours;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.AutoConfigurationImportFilter;
import org.springframework.boot.autoconfigure.AutoConfigurationMetadata;

/** Keeps Spring Modulith, Lock4j and Resilience4j, which have no switch, out of the applications that do not import them. */
final class OptInLibraries implements AutoConfigurationImportFilter {

    @Override
    public boolean[] match(@Nullable String[] classes, AutoConfigurationMetadata metadata) {
        boolean[] matches = new boolean[classes.length];
        for (int i = 0; i < classes.length; i++) {
            String name = String.valueOf(classes[i]);
            matches[i] = !name.startsWith("org.springframework.modulith.")
                    && !name.startsWith("com.baomidou.lock.")
                    && !name.startsWith("io.github.resilience4j.");
        }
        return matches;
    }
}
