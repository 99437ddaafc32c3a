package io.distlock.txn.autoconfigure;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.sql.DatabaseMetaData;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.springframework.transaction.support.TransactionSynchronizationManager;

@ArchTag("slow")
@AnalyzeClasses(packages = "io.distlock.txn.autoconfigure", importOptions = DoNotIncludeTests.class)
class ArchitectureTests {

    @ArchTest
    static final ArchRule transactionsDoNotKnowLocks =
            noClasses().should().dependOnClassesThat().resideInAPackage("io.distlock.lock..");

    @ArchTest
    static final ArchRule onlyTheQuorumLogKnowsConsensus = noClasses()
            .that()
            .resideOutsideOfPackage("io.distlock.txn.autoconfigure.quorum..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.distlock.consensus..");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.distlock.txn.autoconfigure.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule connectionModesDoNotKnowEachOther = slices().matching(
                    "io.distlock.txn.autoconfigure.(joined|xa)")
            .should()
            .notDependOnEachOther();

    @ArchTest
    static final ArchRule onePackageRemovesSynchronizations = noClasses()
            .that()
            .resideOutsideOfPackage("..synchronization")
            .should()
            .callMethod(TransactionSynchronizationManager.class, "clearSynchronization")
            .orShould()
            .callMethod(TransactionSynchronizationManager.class, "clear");

    @ArchTest
    static final ArchRule wiringKnowsNothingBelowIt = noClasses()
            .that()
            .resideInAPackage("io.distlock.txn.autoconfigure")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.distlock.txn.autoconfigure.(*)..");

    @ArchTest
    static final ArchRule onlyTheirOwnPackagesKnowTheBackEnds = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "..zookeeper..",
                    "..jdbc..",
                    "..tcc..",
                    "..xa..",
                    "..joined..",
                    "..database..",
                    "..idempotency..",
                    "..messaging..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.apache.curator..",
                    "org.apache.zookeeper..",
                    "org.springframework.jdbc..",
                    "org.springframework.boot.jdbc..");

    @ArchTest
    static final ArchRule timeAndRandomnessComeThroughConstructors = noClasses()
            .should()
            .callMethod(Thread.class, "sleep", long.class)
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(UUID.class, "randomUUID");

    @ArchTest
    static final ArchRule blockingWaitsRunNoOtherTask = noClasses()
            .should()
            .accessTargetWhere(
                    target(owner(assignableTo(CompletableFuture.class))).and(target(nameMatching("get|join"))))
            .because("these methods run other tasks of the common pool on the waiting thread; use Waits");

    @ArchTest
    static final ArchRule onlyDatabaseProductReadsTheNameOfTheProduct =
            noClasses().should().callMethod(DatabaseMetaData.class, "getDatabaseProductName");

    /** They still throw the problems that are always rejected, because those decide what commits. */
    @ArchTest
    static final ArchRule classesThatCommitLeaveReportingToChecks = noClasses()
            .that()
            .haveNameMatching(".*\\.(JoinedTransaction|LocalTransactionStack|JoinedScope)")
            .should()
            .dependOnClassesThat()
            .haveSimpleNameEndingWith("Problems");
}
