package io.distlock.txn;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.sql.DatabaseMetaData;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** The arrows between packages that the design allows. */
@ArchTag("slow")
@AnalyzeClasses(packages = "io.distlock.txn", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTests {

    @ArchTest
    static final ArchRule coreKnowsNeitherSpringNorLocks = noClasses()
            .that()
            .resideInAPackage("io.distlock.txn..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.springframework..", "io.distlock.lock..");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.distlock.txn.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule apiKnowsNothingBelowIt = noClasses()
            .that()
            .resideInAPackage("io.distlock.txn")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.distlock.txn.(*)..");

    @ArchTest
    static final ArchRule logsDoNotKnowEachOther =
            slices().matching("io.distlock.txn.log.(*)..").should().notDependOnEachOther();

    @ArchTest
    static final ArchRule onlyItsOwnPackageKnowsZooKeeper = noClasses()
            .that()
            .resideInAPackage("io.distlock.txn..")
            .and()
            .resideOutsideOfPackage("io.distlock.txn.log.zookeeper..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.curator..", "org.apache.zookeeper..");

    @ArchTest
    static final ArchRule onlyOneClassKnowsTheDriverOfPostgres = noClasses()
            .that()
            .resideInAPackage("io.distlock.txn..")
            .and()
            .doNotHaveSimpleName("PostgresSession")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.postgresql..");

    @ArchTest
    static final ArchRule onlyTheQuorumLogKnowsRegisters = noClasses()
            .that()
            .resideInAPackage("io.distlock.txn..")
            .and()
            .resideOutsideOfPackage("io.distlock.txn.log.quorum..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.distlock.consensus..");

    @ArchTest
    static final ArchRule quorumLogNeedsNothingButTheRegister = noClasses()
            .that()
            .resideInAPackage("io.distlock.txn.log.quorum..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.distlock.consensus.(*)..", "io.lettuce..");

    @ArchTest
    static final ArchRule timeAndRandomnessComeThroughConstructors = noClasses()
            .that()
            .resideInAPackage("io.distlock.txn..")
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
            .that() // these packages only join futures that are complete
            .resideOutsideOfPackages("..log..", "..recovery..", "..remote..")
            .should()
            .accessTargetWhere(
                    target(owner(assignableTo(CompletableFuture.class))).and(target(nameMatching("get|join"))))
            .because("these methods run other tasks of the common pool on the waiting thread; use Waits");

    @ArchTest
    static final ArchRule onlyDatabaseProductReadsTheNameOfTheProduct =
            noClasses().should().callMethod(DatabaseMetaData.class, "getDatabaseProductName");

    @ArchTest
    static final ArchRule sqlIsReadWithoutTheRestOfTheCore = noClasses()
            .that()
            .resideInAPackage("..txn.sql")
            .should()
            .dependOnClassesThat(resideInAPackage("io.distlock.txn..").and(not(resideInAPackage("..txn.sql"))));

    @ArchTest
    static final ArchRule joinedConnectionsLeaveReadingSqlToItsPackage = noClasses()
            .that()
            .resideInAPackage("..xa.joined..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.util.regex");

    @ArchTest
    static final ArchRule conflictsAreFoundWithoutTheEngineAndXa = noClasses()
            .that()
            .resideInAPackage("..txn.conflict")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..txn.engine..", "..txn.xa..");

    @ArchTest
    static final ArchRule joinedConnectionsLeaveReportingToTheirChecks = noClasses()
            .that()
            .resideInAPackage("..xa.joined")
            .should()
            .dependOnClassesThat()
            .haveSimpleNameEndingWith("Problems");
}
