package io.distlock.lock;

import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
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
@AnalyzeClasses(packages = "io.distlock.lock", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTests {

    @ArchTest
    static final ArchRule coreIsFreeOfSpring = noClasses()
            .that()
            .resideInAPackage("io.distlock.lock..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.springframework..");

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.distlock.lock.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule apiKnowsNeitherEngineNorStores = noClasses()
            .that()
            .resideInAPackage("io.distlock.lock")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.distlock.lock.(*)..");

    @ArchTest
    static final ArchRule engineKnowsNoStore = noClasses()
            .that()
            .resideInAPackage("io.distlock.lock.engine..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.distlock.lock.memory..",
                    "io.distlock.lock.redis..",
                    "io.distlock.lock.zookeeper..",
                    "io.distlock.lock.quorum..",
                    "io.distlock.lock.jdbc..",
                    "io.lettuce..",
                    "org.apache..");

    @ArchTest
    static final ArchRule storesKnowNeitherEngineNorEachOther = slices().matching(
                    "io.distlock.lock.(memory|redis|zookeeper|quorum|jdbc|engine|fencing)..")
            .should()
            .notDependOnEachOther();

    @ArchTest
    static final ArchRule onlyQuorumUsesConsensus = noClasses()
            .that()
            .resideInAPackage("io.distlock.lock..")
            .and()
            .resideOutsideOfPackage("io.distlock.lock.quorum..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.distlock.consensus..");

    @ArchTest
    static final ArchRule quorumNeedsNothingButTheRegister = noClasses()
            .that()
            .resideInAPackage("io.distlock.lock.quorum..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.distlock.consensus.(*)..", "io.lettuce..", "org.apache..");

    @ArchTest
    static final ArchRule timeAndRandomnessComeThroughConstructors = noClasses()
            .that()
            .resideInAPackage("io.distlock.lock..")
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
            .that() // stores only join futures that are complete
            .resideOutsideOfPackages("..memory..", "..redis..", "..zookeeper..", "..quorum..", "..jdbc..")
            .should()
            .accessTargetWhere(
                    target(owner(assignableTo(CompletableFuture.class))).and(target(nameMatching("get|join"))))
            .because("these methods run other tasks of the common pool on the waiting thread; use Waits");

    @ArchTest
    static final ArchRule onlyDatabaseProductReadsTheNameOfTheProduct =
            noClasses().should().callMethod(DatabaseMetaData.class, "getDatabaseProductName");
}
