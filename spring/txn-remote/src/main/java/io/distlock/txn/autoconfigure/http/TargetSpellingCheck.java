package io.distlock.txn.autoconfigure.http;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.CallProblem;
import java.util.Locale;

/** Reports a target whose name lacks the dashes of a listed service. It is not renamed, because names are signed and stored. */
final class TargetSpellingCheck {

    private TargetSpellingCheck() {}

    static void run(HttpBranchProperties properties, Problems problems) {
        for (String target : properties.targets().keySet()) {
            if (properties.services().stream().noneMatch(target::equalsIgnoreCase)) {
                properties.services().stream()
                        .filter(listed -> listed.replace("-", "").equalsIgnoreCase(target.replace("-", "")))
                        .forEach(listed -> problems.reportAtStartup(
                                CallProblem.MISSPELLED_TARGET, target, listed, inVariable(listed)));
            }
        }
    }

    private static String inVariable(String name) {
        return name.toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
