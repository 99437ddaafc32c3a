package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.documentation.Repository;
import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.config.Options;
import japicmp.filter.BehaviorFilter;
import japicmp.filter.FieldFilter;
import japicmp.model.JApiClass;
import japicmp.model.JApiField;
import japicmp.output.stdout.StdoutOutputGenerator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtBehavior;
import javassist.CtClass;
import javassist.CtMember;
import javassist.Modifier;
import javassist.bytecode.AnnotationDefaultAttribute;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares the classes of the API with those of a build of the released version, as a compiler and a linker see them. {@code tests/compatibility/released} runs it and says where that build is.
 */
class ReleasedClasses {

    private static final Pattern OUR_TYPE = Pattern.compile("L(io/distlock/[^;]+);");

    private final Path released = Path.of(System.getProperty("released.build"));

    @TempDir
    private Path jars;

    @Test
    void programsCompileAndLinkAsBefore() {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        Set<String> api = PublicApi.types().stream().map(Class::getName).collect(Collectors.toSet());
        options.getFilters().getExcludes().add((BehaviorFilter)
                member -> isTest(member) || (!protectsInternalTypes() && needsOtherTypes(member, api)));
        options.getFilters().getExcludes().add((BehaviorFilter) ReleasedClasses::isHidden);
        options.getFilters().getExcludes().add((FieldFilter) ReleasedClasses::isHidden);

        List<JApiClass> compared = new JarArchiveComparator(options)
                .compare(archives("released", released), archives("today", Repository.ROOT)).stream()
                        .filter(type -> api.contains(type.getFullyQualifiedName()))
                        .toList();
        List<JApiClass> broken = compared.stream()
                .filter(type -> !type.isBinaryCompatible() || !type.isSourceCompatible())
                .filter(type -> !onlyGainedOptionalAttributes(type))
                .toList();

        assertThat(compared).hasSizeGreaterThan(100);
        assertThat(broken).as(() -> differences(broken)).isEmpty();
    }

    /** japicmp counts a new annotation attribute as an abstract method, but existing uses still compile if it has a default. */
    private static boolean onlyGainedOptionalAttributes(JApiClass type) {
        return type.isBinaryCompatible()
                && type.getCompatibilityChanges().isEmpty()
                && type.getNewClass().filter(CtClass::isAnnotation).isPresent()
                && type.getFields().stream().allMatch(JApiField::isSourceCompatible)
                && type.getMethods().stream()
                        .filter(method -> !method.isSourceCompatible())
                        .allMatch(method -> method.getOldMethod().isEmpty()
                                && method.getNewMethod()
                                                .orElseThrow()
                                                .getMethodInfo()
                                                .getAttribute(AnnotationDefaultAttribute.tag)
                                        != null);
    }

    /** japicmp reports a change to a package-private member as incompatible. A member that becomes hidden still counts as removed. */
    private static boolean isHidden(CtMember member) {
        return !Modifier.isPublic(member.getModifiers()) && !Modifier.isProtected(member.getModifiers());
    }

    /** The test methods of the TCK are not API. */
    private static boolean isTest(CtBehavior member) {
        return member.hasAnnotation(Test.class);
    }

    /** These two releases did not promise the members that expose an internal type. */
    private boolean protectsInternalTypes() {
        return !released.endsWith("b5fc407") && !released.endsWith("04a58a2");
    }

    /** Whether a method or constructor takes or returns an internal type. */
    private static boolean needsOtherTypes(CtBehavior member, Set<String> api) {
        return OUR_TYPE.matcher(member.getSignature())
                .results()
                .map(type -> type.group(1).replace('/', '.'))
                .anyMatch(type -> !api.contains(type));
    }

    private static String differences(List<JApiClass> types) {
        Options options = Options.newDefault();
        options.setOutputOnlyModifications(true);
        return new StdoutOutputGenerator(options, new ArrayList<>(types)).generate();
    }

    private List<JApiCmpArchive> archives(String version, Path build) {
        return Repository.publishedModules().stream()
                .filter(module -> Files.isDirectory(classes(build, module)))
                .map(module -> new JApiCmpArchive(jar(version, build, module).toFile(), version))
                .toList();
    }

    private Path jar(String version, Path build, String module) {
        Path jar = jars.resolve(version + "-" + Repository.artifactId(module) + ".jar");
        int exit = ToolProvider.findFirst("jar")
                .orElseThrow()
                .run(
                        System.out,
                        System.err,
                        "--create",
                        "--file=" + jar,
                        "-C",
                        classes(build, module).toString(),
                        ".");
        assertThat(exit).isZero();
        return jar;
    }

    /** Searches the build, because modules move between releases. */
    private static Path classes(Path build, String module) {
        try (Stream<Path> folders = Files.walk(build, 2)) {
            return folders.filter(folder -> folder.endsWith(Repository.artifactId(module)))
                    .filter(folder -> Files.exists(folder.resolve("pom.xml")))
                    .findFirst()
                    .orElse(build.resolve(module))
                    .resolve("target/classes");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
