package io.distlock.lock.redis;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/** Reads the scripts. It does not use Lettuce, which {@link RedisFencingGuard} must work without. Stateless. */
final class LuaSource {

    private static final String INCLUDE = "--include ";

    private LuaSource() {}

    /** Reads a file, with others in the place of the lines that include them. Each part can use what is local to those before it. */
    static String of(String name) {
        return resource(name)
                .lines()
                .map(line -> line.startsWith(INCLUDE) ? resource(line.substring(INCLUDE.length())) : line + "\n")
                .collect(Collectors.joining());
    }

    private static String resource(String name) {
        String file = name + ".lua";
        try (InputStream in = LuaSource.class.getResourceAsStream(file)) {
            if (in == null) {
                throw new IllegalStateException("Script %s is missing in the jar".formatted(file));
            }
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException("Script %s cannot be read".formatted(file), e);
        }
    }
}
