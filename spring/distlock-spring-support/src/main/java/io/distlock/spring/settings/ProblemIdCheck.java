package io.distlock.spring.settings;

import io.distlock.diagnostics.Action;
import io.distlock.diagnostics.ActionPolicy;
import io.distlock.diagnostics.Problem;
import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.Catalogs;
import io.distlock.diagnostics.catalog.ConfigProblem;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.env.Environment;

/** Reports the entries of {@code distlock.diagnostics} that have no effect. */
final class ProblemIdCheck implements BeanFactoryPostProcessor {

    private final Environment environment;

    /** This is no record, because Spring publishes its text as a startup tag, and that of an environment can have values. */
    ProblemIdCheck(Environment environment) {
        this.environment = environment;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        ApplicationProblems.policyOf(environment)
                .entries()
                .forEach((entry, action) -> check(entry, action, ApplicationProblems.of(beans)));
    }

    private static void check(String entry, Action action, Problems problems) {
        List<String> known = Catalogs.problems().stream()
                .flatMap(problem -> Stream.of(problem.id(), ActionPolicy.featureEntry(problem), ActionPolicy.ALL))
                .toList();
        Optional<Problem> named = Catalogs.problems().stream()
                .filter(problem -> problem.id().equals(entry))
                .findFirst();
        if (!known.contains(entry)) {
            problems.reportAtStartup(
                    ConfigProblem.UNKNOWN_PROBLEM,
                    action.key(),
                    entry,
                    NearestName.closest(entry, known).orElseThrow());
        } else if (named.isPresent() && !ActionPolicy.allows(named.get(), action)) {
            problems.reportAtStartup(
                    ConfigProblem.FIXED_ACTION,
                    action.key(),
                    entry,
                    action == Action.REJECT ? "is never rejected" : "is always rejected");
        }
    }
}
