package io.distlock.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class ApplicationLoaderTests {

    private final ClassLoader own = ApplicationLoader.class.getClassLoader();
    private final ClassLoader application = new ClassLoader(own) {};

    @Test
    void threadHasTheLoaderOfItsFactoryWhicheverThreadCreatesIt() {
        DaemonThreads threads = with(application, () -> DaemonThreads.named("test"));

        assertThat(threads.newThread(() -> {}).getContextClassLoader()).isSameAs(application);
        assertThat(threads.withoutThreadLocals().newThread(() -> {}).getContextClassLoader())
                .isSameAs(application);
    }

    @Test
    void ancestorThatCannotSeeDistlockIsReplaced() {
        assertThat(with(ClassLoader.getPlatformClassLoader(), ApplicationLoader::current)
                        .classLoader())
                .isSameAs(own);
    }

    @Test
    void borrowedThreadGetsItsLoaderBack() {
        ClassLoader before = contextLoader();

        assertThat(with(application, ApplicationLoaderTests::contextLoader)).isSameAs(application);
        assertThat(contextLoader()).isSameAs(before);
    }

    @Test
    void delayedWorkHasTheLoader() {
        ApplicationLoader loader = new ApplicationLoader(application);
        CompletableFuture<Void> timeout = new CompletableFuture<>();
        List<CompletableFuture<ClassLoader>> seen = List.of(
                timeout.thenApply(done -> contextLoader()),
                CompletableFuture.supplyAsync(ApplicationLoaderTests::contextLoader, loader.timer(Duration.ZERO)),
                CompletableFuture.supplyAsync(ApplicationLoaderTests::contextLoader, loader.delayed(Duration.ZERO)));

        var unused = loader.completeOnTimeout(timeout, Duration.ofMillis(1));

        assertThat(seen.stream().map(CompletableFuture::join)).containsOnly(application);
    }

    private static ClassLoader contextLoader() {
        return Thread.currentThread().getContextClassLoader();
    }

    private static <T> T with(ClassLoader loader, Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, new ApplicationLoader(loader).on(Runnable::run))
                .join();
    }
}
