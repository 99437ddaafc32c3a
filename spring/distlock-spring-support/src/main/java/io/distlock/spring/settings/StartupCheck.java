package io.distlock.spring.settings;

import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.Rejection;
import io.distlock.diagnostics.StartupRejections;
import io.distlock.diagnostics.catalog.ConfigProblem;
import io.distlock.spring.ConfigurationException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.LoggingFailureAnalysisReporter;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.PriorityOrdered;

/**
 * Fails startup with all rejections at once: after the last singleton is created, and before any server, listener or scheduler starts. If
 * startup fails earlier, it reports the rejections so far, because they often explain that failure. Thread-safe.
 */
final class StartupCheck implements BeanFactoryPostProcessor, PriorityOrdered, SmartLifecycle, DisposableBean {

    private final Problems problems;
    private final StartupRejections rejections;
    private volatile int thrown;
    private volatile boolean isRunning;

    StartupCheck(Problems problems) {
        this.problems = problems;
        this.rejections = problems.startup();
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        rejections.begin(all -> {
            thrown = all.size();
            return combine(all);
        });
        if (!problems.policy().strict()) {
            problems.report(ConfigProblem.NOT_STRICT);
        }
    }

    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    @Override
    public void start() {
        rejections.end();
        isRunning = true;
    }

    @Override
    public void stop() {
        isRunning = false;
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** Spring Boot analyzes only one failure, so this report precedes that of the other failure instead of replacing it. */
    @Override
    public void destroy() {
        if (rejections.finish().size() > thrown) {
            ConfigurationException all = combine(rejections.collected());
            new LoggingFailureAnalysisReporter().report(new FailureAnalysis(all.getMessage(), all.action(), all));
        }
    }

    private ConfigurationException combine(List<RuntimeException> all) {
        if (all.size() == 1 && all.get(0) instanceof ConfigurationException only) {
            return only;
        }
        String description = IntStream.range(0, all.size())
                .mapToObj(i -> "%n%n%d. %s".formatted(i + 1, all.get(i).getMessage()))
                .collect(Collectors.joining("", "distlock has rejected %d problems:".formatted(all.size()), ""));
        List<Problem> kinds =
                all.stream().flatMap(each -> Rejection.problemOf(each).stream()).toList();
        return new ConfigurationException(
                description,
                "Apply the remedy of each problem. To accept all of them instead, set %s."
                        .formatted(problems.policy().lineThatAccepts(kinds)));
    }
}
