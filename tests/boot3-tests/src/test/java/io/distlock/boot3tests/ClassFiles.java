package io.distlock.boot3tests;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The class files of a class path, which are read without being loaded. Confined to one thread. */
final class ClassFiles {

    private final ClassLoader loader;
    private final Map<String, Optional<ClassFile>> files = new HashMap<>();

    ClassFiles(ClassLoader loader) {
        this.loader = loader;
    }

    Optional<ClassFile> find(String internalName) {
        return files.computeIfAbsent(internalName, name -> {
            try (InputStream bytes = loader.getResourceAsStream(name + ".class")) {
                return bytes == null ? Optional.empty() : Optional.of(ClassFile.read(bytes.readAllBytes()));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    /** Returns the class and those of its supertypes that exist. */
    Stream<ClassFile> hierarchy(ClassFile file) {
        return Stream.concat(Stream.of(file), supertypes(file));
    }

    Stream<ClassFile> supertypes(ClassFile file) {
        return file.supertypes().stream().flatMap(name -> find(name).stream()).flatMap(this::hierarchy);
    }
}
