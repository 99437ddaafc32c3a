package io.distlock.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.diagnostics.Problem;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Captures the warnings of one test, which slf4j-simple writes to standard error. */
public final class LoggedProblems implements BeforeEachCallback, AfterEachCallback {

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream original = System.err;

    @Override
    public void beforeEach(ExtensionContext context) {
        System.setErr(new PrintStream(output, true, UTF_8));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        System.setErr(original);
    }

    public List<String> of(Problem problem) {
        return all().stream().filter(line -> line.endsWith(problem.tag())).toList();
    }

    public List<String> all() {
        return output.toString(UTF_8)
                .lines()
                .filter(line -> line.contains(" WARN ") && line.contains("[distlock:"))
                .toList();
    }
}
