package io.distlock.behavior;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** An environment in which the applications run. Its lowercase name is also their Spring profile. */
enum Variant {
    JOINED,
    JTA,

    /** Joined connections, as a user without the privileges EXECUTE, TRIGGER and PROCESS. The stock service uses Druid. */
    MARIADB,
    /** Joined connections, on the JDK in {@code JAVA_HOME_25}. */
    JDK25;

    static List<Variant> parse(String list) {
        return Stream.of(list.toUpperCase(Locale.ROOT).split(","))
                .map(Variant::valueOf)
                .toList();
    }

    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    Path java() {
        String home = this == JDK25 ? System.getenv("JAVA_HOME_25") : System.getProperty("java.home");
        return Path.of(Objects.requireNonNull(home, "JAVA_HOME_25 is not set"), "bin", "java");
    }

    Path recordingIn(Path folder) {
        return folder.resolve(id() + ".txt");
    }
}
