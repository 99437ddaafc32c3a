package io.distlock.spring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.sql.DatabaseMetaData;

@ArchTag("slow")
@AnalyzeClasses(packages = "io.distlock.spring", importOptions = DoNotIncludeTests.class)
class ArchitectureTests {

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.distlock.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule onlyDatabaseProductReadsTheNameOfTheProduct =
            noClasses().should().callMethod(DatabaseMetaData.class, "getDatabaseProductName");
}
