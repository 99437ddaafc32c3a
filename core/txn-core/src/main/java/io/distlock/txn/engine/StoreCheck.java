package io.distlock.txn.engine;

import io.distlock.txn.BranchId;
import io.distlock.txn.spi.DecisionRecord;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An additional prepared vote that names a store of a delivery whose own number has no room for that. It has no work, and reveals
 * a store that no instance has. It also stops an instance of an earlier release from acknowledging work in a store that it lacks.
 *
 * <p>Its number is that of the <em>call</em>, {@code 0} and the fingerprint: {@code 2.0471193.2.8800412.1.0.5530918}. It must not be directly
 * below the delivery, because an instance of an earlier release rolls back the siblings of any number that it commits.
 */
public final class StoreCheck {

    private static final Logger log = LoggerFactory.getLogger(StoreCheck.class);

    /** The number of a call has an odd number of parts, and that of a delivery an even one. */
    private static final Pattern NUMBER = Pattern.compile("(?<call>[0-9]+(?:[.][0-9]+[.][0-9]+)*)[.]0[.][0-9]+");

    private StoreCheck() {}

    /** Returns the number of the call that is checked, or empty if the number is not that of a store check. */
    public static Optional<String> callOf(String number) {
        if (!number.contains(".0.")) {
            return Optional.empty();
        }
        Matcher parts = NUMBER.matcher(number);
        return parts.matches() ? Optional.of(parts.group("call")) : Optional.empty();
    }

    static boolean is(BranchId branch) {
        return callOf(branch.branch()).isPresent();
    }

    /** Returns the checks for which a response or decision with these branches has no room. Checks do not lower the limit of branches. */
    static List<BranchId> surplusOf(List<BranchId> branches) {
        int excess = branches.size() - DecisionRecord.BRANCHES_MAX;
        if (excess <= 0) {
            return List.of();
        }
        List<BranchId> surplus =
                branches.stream().filter(StoreCheck::is).limit(excess).toList();
        log.warn(
                "A transaction has too many branches to name the stores of its third-level calls {}. Make fewer calls in one transaction,"
                        + " or stop these calls while a deployment changes the data sources of the called service",
                surplus);
        return surplus;
    }
}
