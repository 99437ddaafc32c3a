package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.documentation.Repository;
import io.distlock.lock.DistributedLock;
import io.distlock.txn.DistributedTransaction;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the documented classes with a build of the last release. {@code tests/compatibility/released} runs it and names that build. */
class ReleasedClasses {

    @Test
    void documentedProgramsCompileAndLink(@TempDir Path jars) {
        SourceTree released = new SourceTree(Path.of(System.getProperty("released.build")));

        ApiComparison comparison = new ApiComparison(released, new SourceTree(Repository.ROOT), jars);

        assertThat(comparison.documentedTypes())
                .contains(DistributedLock.class.getName(), DistributedTransaction.class.getName());
        AcceptedBreaks.read().verify(AcceptedBreaks.API, comparison.breaks());
    }
}
