package io.distlock.lock.test.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import io.distlock.lock.DistributedLock;
import io.distlock.lock.LockHandle;
import io.distlock.lock.LockManager;
import io.distlock.lock.autoconfigure.DistlockAutoConfiguration;
import io.distlock.lock.autoconfigure.DistlockProperties;
import io.distlock.lock.autoconfigure.advice.DistlockAdviceAutoConfiguration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.test.autoconfigure.OverrideAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.context.annotation.Profile;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** A slice gets locks, unless it has made its own arrangements. */
@Tag("slow")
@SpringJUnitConfig(SliceLocksTests.Slice.class)
@OverrideAutoConfiguration(enabled = false)
@TestPropertySource(properties = "distlock.lease-time=${UNRESOLVED_LEASE}")
class SliceLocksTests {

    private final ApplicationContextRunner empty =
            new ApplicationContextRunner().withPropertyValues("spring.boot.enableautoconfiguration=false");
    private final ApplicationContextRunner slice = empty.withUserConfiguration(Slice.class);

    private final ApplicationContextRunner injectedByTest = empty.withUserConfiguration(OnlyAnnotations.class)
            .withInitializer(
                    context -> context.getBeanFactory().registerSingleton(OnInjectedLocksCondition.BY_TEST, true));

    @MockitoBean
    private LockManager mocked;

    @ParameterizedTest
    @ValueSource(strings = {"distlock.strict=true", "distlock.store=redis", "distlock.store=faultyLockStore"})
    void annotatedMethodIsLocked(String property) {
        slice.withPropertyValues(property)
                .run(context ->
                        assertThat(context.getBean(Job.class).isLocked()).isTrue());
    }

    @Test
    void mockedManagerIsLeftAlone(@Autowired Job job) {
        assertThat(job.isLocked()).isFalse();
        verifyNoInteractions(mocked);
    }

    @Test
    void unusedPropertiesAreKeptButNotBound(ApplicationContext context) {
        assertThat(context.getBeanNamesForType(DistlockProperties.class)).hasSize(1);
    }

    @Test
    void sliceThatInjectsNoManagerIsLeftAlone() {
        empty.withUserConfiguration(OnlyAnnotations.class).run(SliceLocksTests::runsUnlocked);
    }

    @ParameterizedTest
    @ValueSource(classes = {LazyBean.class, NullableField.class, InProduction.class})
    void injectionThatStartupDoesNotNeedIsIgnored(Class<?> bean) {
        empty.withUserConfiguration(OnlyAnnotations.class, bean).run(SliceLocksTests::runsUnlocked);
    }

    @Test
    void activeBeanMethodEnablesLocks() {
        empty.withUserConfiguration(OnlyAnnotations.class, InProduction.class)
                .withPropertyValues("spring.profiles.active=production")
                .run(context ->
                        assertThat(context.getBean(Job.class).isLocked()).isTrue());
    }

    @Test
    void ownManagerIsLeftAlone() {
        slice.withBean(LockManager.class, () -> mock(LockManager.class)).run(SliceLocksTests::runsUnlocked);
    }

    @Test
    void managerOfAnotherAutoConfigurationIsLeftAlone() {
        slice.withUserConfiguration(CompanyImports.class).run(context -> {
            assertThat(context).hasSingleBean(LockManager.class);
            runsUnlocked(context);
        });
    }

    @Test
    void autoConfigurationSeesTheManagerThatTheSliceImports() {
        slice.withUserConfiguration(DependentImports.class).run(context -> {
            assertThat(context).hasSingleBean(DependentOnLocks.class);
            assertThat(context.getBean(Job.class).isLocked()).isTrue();
        });
    }

    @Test
    void ownImportsAreLeftAlone() {
        slice.withUserConfiguration(OwnImports.class).run(context -> {
            assertThat(context).hasSingleBean(LockManager.class);
            runsUnlocked(context);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "distlock.enabled=false",
                "spring.autoconfigure.exclude=io.distlock.lock.autoconfigure.DistlockAutoConfiguration"
            })
    void locksCanBeTurnedOff(String property) {
        injectedByTest.withPropertyValues(property).run(SliceLocksTests::runsUnlocked);
    }

    @Test
    void starterIsOptional() {
        injectedByTest
                .withClassLoader(new FilteredClassLoader("io.distlock.lock.autoconfigure"))
                .run(SliceLocksTests::runsUnlocked);
    }

    private static void runsUnlocked(AssertableApplicationContext context) {
        assertThat(context.getBean(Job.class).isLocked()).isFalse();
    }

    @AutoConfigureTestLocks
    @Import({Job.class, NeedsManager.class})
    static class Slice {}

    record NeedsManager(LockManager locks) {}

    @Lazy
    record LazyBean(LockManager locks) {}

    static class NullableField {
        @Autowired
        @Nullable
        LockManager locks;
    }

    static class InProduction {
        @Bean
        @Profile("production")
        NeedsManager needsManager(LockManager locks) {
            return new NeedsManager(locks);
        }
    }

    record MayHaveManager(@Nullable LockManager locks) {}

    @AutoConfigureTestLocks
    @Import({Job.class, MayHaveManager.class})
    static class OnlyAnnotations {}

    @ImportAutoConfiguration(DistlockAutoConfiguration.class)
    static class OwnImports {}

    @ImportAutoConfiguration(CompanyLocks.class)
    static class CompanyImports {}

    /** Its name sorts after that of {@link SliceLocksAutoConfiguration}. */
    static class CompanyLocks {
        @Bean
        LockManager lockManager() {
            return mock(LockManager.class);
        }
    }

    @ImportAutoConfiguration({
        DistlockAutoConfiguration.class,
        DistlockAdviceAutoConfiguration.class,
        DependentOnLocks.class
    })
    static class DependentImports {}

    @ConditionalOnBean(LockManager.class)
    static class DependentOnLocks {}

    static class Job {
        @DistributedLock(name = "job")
        public boolean isLocked() {
            return LockHandle.current().isPresent();
        }
    }
}
