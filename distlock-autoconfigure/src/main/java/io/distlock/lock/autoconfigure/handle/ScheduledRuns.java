package io.distlock.lock.autoconfigure.handle;

import io.distlock.lock.interceptor.call.OpenHandles;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;

/**
 * Makes each run of a {@code @Scheduled} method a {@linkplain OpenHandles#beginTask task}. Spring's observation of the run is the hook,
 * because a proxy would change the bean, and a wrapper would hide the method from schedulers that inspect it, such as ShedLock's. Thread-safe.
 */
record ScheduledRuns(OpenHandles handles) implements SchedulingConfigurer {

    @Override
    public void configureTasks(ScheduledTaskRegistrar registrar) {
        ObservationRegistry registry = registrar.getObservationRegistry();
        if (registry == null || registry.equals(ObservationRegistry.NOOP)) {
            registry = ObservationRegistry.create();
            registrar.setObservationRegistry(registry);
        }
        registry.observationConfig().observationHandler(new Handler(handles));
    }

    private record Handler(OpenHandles handles) implements ObservationHandler<ScheduledTaskObservationContext> {

        @Override
        public boolean supportsContext(Observation.Context context) {
            return context instanceof ScheduledTaskObservationContext;
        }

        @Override
        public void onStart(ScheduledTaskObservationContext run) {
            run.put(this, handles.beginTask());
        }

        @Override
        public void onStop(ScheduledTaskObservationContext run) {
            run.<Runnable>getRequired(this).run();
        }
    }
}
