package io.distlock.spring;

import io.distlock.diagnostics.Problems;
import java.io.IOException;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/** Identifies a build of distlock. A value is {@code unknown} if the build did not record it. */
public record Build(String version, String commit) {

    public static final String RESOURCE = "io/distlock/diagnostics/build.properties";
    public static final Build CURRENT = new Build(read(RESOURCE, "version"), read(RESOURCE, "commit"));

    static String read(String path, String key) {
        try {
            var resource = new ClassPathResource(path, Problems.class.getClassLoader());
            String value = PropertiesLoaderUtils.loadProperties(resource).getProperty(key, "");
            return value.matches("[\\w.+~-]+") ? value : "unknown"; // an IDE can leave the placeholders
        } catch (IOException e) {
            return "unknown";
        }
    }

    public String description() {
        return "distlock %s, commit %s".formatted(version, commit);
    }
}
