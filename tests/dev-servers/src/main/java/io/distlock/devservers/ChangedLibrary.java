package io.distlock.devservers;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;

/** Loads the class path again, with one member of a library renamed as a later version might. Thread-safe. */
public final class ChangedLibrary extends ClassLoader {

    private final String owner;
    private final String member;

    private ChangedLibrary(String owner, String member) {
        super(ChangedLibrary.class.getClassLoader());
        this.owner = owner;
        this.member = member;
    }

    /** The member is renamed only inside its own class. */
    public static ChangedLibrary without(String owner, String member) {
        return new ChangedLibrary(owner, member);
    }

    /** Runs a new instance of the scenario with the changed library, and returns its result. */
    public String run(Class<? extends Callable<String>> scenario) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(this);
        try {
            Constructor<?> constructor = loadClass(scenario.getName()).getDeclaredConstructor();
            constructor.setAccessible(true);
            return (String) ((Callable<?>) constructor.newInstance()).call();
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        try {
            Class<?> ofPlatform = getPlatformClassLoader().loadClass(name);
            if (ofPlatform.getClassLoader() != getParent()) {
                return ofPlatform;
            }
        } catch (ClassNotFoundException e) {
            // It is on the class path.
        }
        try (InputStream file = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] code = name.equals(owner) ? renamed(file.readAllBytes()) : file.readAllBytes();
            return defineClass(name, code, 0, code.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /** Replaces the name's entry in the constant pool, which begins with a tag and its length. */
    private byte[] renamed(byte[] code) {
        String entry = "\1\0" + (char) member.length();
        return new String(code, StandardCharsets.ISO_8859_1)
                .replace(entry + member, entry + "_" + member.substring(1))
                .getBytes(StandardCharsets.ISO_8859_1);
    }
}
