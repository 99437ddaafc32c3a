package io.distlock.txn.autoconfigure.endpoint;

import io.distlock.txn.BranchId;
import io.distlock.txn.autoconfigure.OutsideText;
import io.distlock.txn.spi.ManualSettlement;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.Sanitizer;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.SecurityContext;

/** Adds recorded arguments to a branch, under the rules that Actuator applies to property values. Thread-safe. */
final class BranchArguments {

    private static final String HIDDEN =
            "Arguments are hidden by management.endpoint.transactions.show-values. They are stored in table distlock_txn_branch.";

    private final TransactionsEndpointProperties properties;
    private final Sanitizer sanitizer;

    BranchArguments(TransactionsEndpointProperties properties, List<SanitizingFunction> functions) {
        this.properties = properties;
        this.sanitizer = new Sanitizer(functions);
    }

    TransactionView.Branch addTo(
            TransactionView.Branch view, BranchId branch, ManualSettlement source, SecurityContext security) {
        if (!properties.showValues().isShown(security, properties.roles())) {
            // Paths are hidden too, because the keys of a map are data.
            return view.withArguments(null, HIDDEN);
        }
        try {
            Map<String, String> shown = new LinkedHashMap<>();
            source.arguments(branch).forEach((path, value) -> shown.put(path, sanitize(path, value)));
            return view.withArguments(shown, null);
        } catch (Exception e) {
            if (e instanceof InterruptedException) {
                Thread.currentThread().interrupt();
            }
            // The message of a parser can quote values.
            return view.withArguments(
                    null, "Arguments could not be read: " + e.getClass().getName());
        }
    }

    /** A function that masks {@code password} also masks {@code password[0]} and {@code password.value}. */
    private String sanitize(String path, String value) {
        for (int end = 1; end <= path.length(); end++) {
            if (end == path.length() || path.charAt(end) == '.' || path.charAt(end) == '[') {
                Object sanitized = sanitizer.sanitize(new SanitizableData(null, path.substring(0, end), value), true);
                if (!value.equals(sanitized)) {
                    return OutsideText.of(String.valueOf(sanitized));
                }
            }
        }
        return OutsideText.of(value);
    }
}
