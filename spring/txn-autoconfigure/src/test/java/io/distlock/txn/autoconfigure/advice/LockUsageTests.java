package io.distlock.txn.autoconfigure.advice;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.ClassPathResource;

class LockUsageTests {

    private static final List<String> PACKAGES = List.of(LockUsageTests.class.getPackageName());
    private static final ClassLoader WITHOUT_LIBRARIES = ClassLoader.getPlatformClassLoader();

    @TempDir
    Path classes;

    static class Plain {

        String sell(String item) {
            return item.strip();
        }
    }

    static class Monitor {

        synchronized void run(Runnable work) {
            work.run();
        }
    }

    static class Block {

        void run(Runnable work) {
            synchronized (this) {
                work.run();
            }
        }
    }

    static class Helper {

        void end(Lock lock) {
            lock.unlock();
        }
    }

    static class Reference {

        Runnable end(Lock lock) {
            return lock::unlock;
        }
    }

    @Test
    void applicationWithoutLocksNeedsNoCheck() throws IOException {
        add(Plain.class, "");

        assertThat(mayFindLocks()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(classes = {Monitor.class, Block.class, Helper.class, Reference.class})
    void lockInAnySubpackageNeedsTheCheck(Class<?> type) throws IOException {
        add(Plain.class, "");
        add(type, "stock/support");

        assertThat(mayFindLocks()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "META-INF/versions/17/"})
    void lockInAJarWithoutDirectoriesNeedsTheCheck(String prefix, @TempDir Path libraries) throws IOException {
        add(Plain.class, "");
        Path jar = libraries.resolve("stock.jar");
        String file = Block.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream entries = new JarOutputStream(Files.newOutputStream(jar))) {
            entries.putNextEntry(new JarEntry(prefix + file));
            entries.write(new ClassPathResource(file).getContentAsByteArray());
        }

        URL[] path = {classes.toUri().toURL(), jar.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(path, WITHOUT_LIBRARIES)) {
            assertThat(LockUsage.mayFindLocks(PACKAGES, loader)).isTrue();
        }
    }

    @Test
    void lockLibraryNeedsTheCheck() {
        assertThat(LockUsage.mayFindLocks(List.of(), WITHOUT_LIBRARIES)).isFalse();
        assertThat(LockUsage.mayFindLocks(List.of(), getClass().getClassLoader()))
                .isTrue();
    }

    @Test
    void classesThatCannotBeListedOrReadNeedTheCheck() throws IOException {
        assertThat(mayFindLocks()).isTrue();

        Files.writeString(add(Plain.class, ""), "encrypted");

        assertThat(mayFindLocks()).isTrue();
    }

    @Test
    void stackIsReadUntilTheScanHasRuledLocksOut() throws IOException {
        add(Plain.class, "");
        List<Runnable> scans = new ArrayList<>();
        try (URLClassLoader loader = loader()) {
            HeldLocks locks = new HeldLocks(PACKAGES, loader, scans::add);

            new Block().run(() -> assertThat(locks.now()).hasSize(1));
            scans.get(0).run();
            new Block().run(() -> assertThat(locks.now()).isEmpty());
        }

        assertThat(scans).hasSize(1);
    }

    @Test
    void stackIsStillReadAfterTheScanHasFoundALock() throws IOException {
        add(Block.class, "");
        try (URLClassLoader loader = loader()) {
            HeldLocks locks = new HeldLocks(PACKAGES, loader, Runnable::run);

            assertThat(locks.now()).isEmpty();
            new Block().run(() -> assertThat(locks.now()).hasSize(1));
        }
    }

    private Path add(Class<?> type, String subpackage) throws IOException {
        Path folder = Files.createDirectories(
                classes.resolve(PACKAGES.get(0).replace('.', '/')).resolve(subpackage));
        byte[] file = new ClassPathResource(type.getName().replace('.', '/') + ".class").getContentAsByteArray();
        return Files.write(folder.resolve(type.getSimpleName() + ".class"), file);
    }

    private boolean mayFindLocks() throws IOException {
        try (URLClassLoader loader = loader()) {
            return LockUsage.mayFindLocks(PACKAGES, loader);
        }
    }

    private URLClassLoader loader() throws IOException {
        return new URLClassLoader(new URL[] {classes.toUri().toURL()}, WITHOUT_LIBRARIES);
    }
}
