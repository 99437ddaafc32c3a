package io.distlock.released;

import static org.assertj.core.api.Assertions.assertThat;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.filter.BehaviorFilter;
import japicmp.filter.FieldFilter;
import japicmp.model.JApiBehavior;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiConstructor;
import japicmp.model.JApiMethod;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javassist.CtClass;
import javassist.CtMember;
import javassist.CtMethod;
import javassist.Modifier;
import javassist.bytecode.AnnotationDefaultAttribute;
import org.junit.jupiter.api.Test;

/** The changes that keep a program from compiling or linking, if it uses only what the user docs of a release show. Immutable. */
final class ApiComparison {

    private static final Pattern OUR_TYPE = Pattern.compile("L(io/distlock/[^;<]+)");

    private final UserDocs docs;

    /** The public types of the release, by binary name. */
    private final Map<String, JApiClass> types;

    private final Set<String> documented = new TreeSet<>();

    /** @param jars an empty folder for temporary files */
    ApiComparison(SourceTree released, SourceTree today, Path jars) {
        JarArchiveComparatorOptions options = new JarArchiveComparatorOptions();
        options.getIgnoreMissingClasses().setIgnoreAllMissingClasses(true);
        // The test methods of the TCK are not API.
        options.getFilters().getExcludes().add((BehaviorFilter)
                member -> isHidden(member) || member.hasAnnotation(Test.class));
        options.getFilters().getExcludes().add((FieldFilter) ApiComparison::isHidden);
        docs = new UserDocs(released);
        types = new JarArchiveComparator(options)
                .compare(archives(released, "released", jars), archives(today, "today", jars)).stream()
                        .filter(type -> type.getOldClass()
                                .filter(old -> Modifier.isPublic(old.getModifiers()))
                                .isPresent())
                        .collect(Collectors.toMap(JApiClass::getFullyQualifiedName, type -> type));
        types.keySet().stream().filter(docs::showsType).forEach(this::addDocumented);
    }

    Set<String> documentedTypes() {
        return Set.copyOf(documented);
    }

    /** Returns lines such as {@code LockManager.run(LockRequest, LockedRunnable): method removed}. */
    List<String> breaks() {
        return documented.stream()
                .map(types::get)
                .flatMap(this::breaksOf)
                .distinct()
                .sorted()
                .toList();
    }

    /** A program also uses the supertypes of a documented type, and what its documented methods return, without naming them. */
    private void addDocumented(String name) {
        JApiClass type = types.get(name);
        if (type == null || !documented.add(name)) {
            return;
        }
        supertypes(type.getOldClass().orElseThrow()).forEach(this::addDocumented);
        type.getMethods().stream()
                .filter(method -> docs.showsMember(method.getName()))
                .flatMap(method -> method.getOldMethod().stream())
                .flatMap(ApiComparison::returnedTypes)
                .forEach(this::addDocumented);
    }

    /** Includes type arguments, such as the content of an {@code Optional}. */
    private static Stream<String> returnedTypes(CtMethod method) {
        String signature = Objects.requireNonNullElse(method.getGenericSignature(), method.getSignature());
        return OUR_TYPE.matcher(signature.substring(signature.indexOf(')')))
                .results()
                .map(type -> type.group(1).replace('/', '.'));
    }

    private Stream<String> breaksOf(JApiClass type) {
        String name = type.getFullyQualifiedName().replaceFirst(".*\\.", "").replace('$', '.');
        // japicmp repeats the changes of members and supertypes for the class, whether they are documented or not.
        Stream<String> own = changes(name, type).filter(line -> line.contains(": class "));
        if (type.getNewClass().isEmpty()) {
            return own;
        }
        Set<String> kept = ancestors(type.getNewClass().get()).collect(Collectors.toSet());
        return Stream.of(
                        own,
                        supertypes(type.getOldClass().orElseThrow())
                                .filter(parent -> !parent.startsWith("io.distlock.") || docs.showsType(parent))
                                .filter(parent -> !kept.contains(parent))
                                .map(parent -> name + ": no longer extends " + simple(parent)),
                        type.getConstructors().stream()
                                .filter(constructor -> !isCompatible(constructor) && isShown(constructor))
                                .flatMap(constructor -> changes(name + parameters(constructor), constructor)),
                        type.getFields().stream()
                                .filter(field -> docs.showsMember(field.getName()))
                                .flatMap(field -> changes(name + "." + field.getName(), field)),
                        type.getMethods().stream()
                                .flatMap(
                                        method -> breaksOf(name + "." + method.getName() + parameters(method), method)))
                .flatMap(lines -> lines);
    }

    /** Every attribute of an annotation counts, with its default. A new abstract method counts if the docs implement its type. */
    private Stream<String> breaksOf(String name, JApiMethod method) {
        CtClass type = method.getjApiClass().getOldClass().orElseThrow();
        Optional<String> before = method.getOldMethod().flatMap(ApiComparison::defaultOf);
        Optional<String> after = method.getNewMethod().flatMap(ApiComparison::defaultOf);
        if (method.getOldMethod().isEmpty()) {
            boolean counts = type.isAnnotation()
                    ? after.isEmpty()
                    : !isCompatible(method) && docs.showsImplementationOf(simple(type.getName()));
            return counts ? changes(name, method) : Stream.empty();
        }
        if (before.isPresent() && method.getNewMethod().isPresent() && !before.equals(after)) {
            return Stream.of(name + ": default is no longer " + before.get());
        }
        return type.isAnnotation() || docs.showsMember(method.getName()) ? changes(name, method) : Stream.empty();
    }

    private boolean isShown(JApiConstructor constructor) {
        return constructor
                .getOldConstructor()
                .filter(old -> docs.showsConstructor(
                        simple(old.getDeclaringClass().getName()),
                        constructor.getParameters().size(),
                        Modifier.isVarArgs(old.getModifiers())))
                .isPresent();
    }

    private static Stream<String> changes(String name, JApiCompatibility element) {
        return element.getCompatibilityChanges().stream()
                .filter(change -> !change.isBinaryCompatible() || !change.isSourceCompatible())
                .map(change -> name + ": "
                        + change.getType().name().toLowerCase(Locale.ROOT).replace('_', ' '));
    }

    private static boolean isCompatible(JApiCompatibility element) {
        return element.isBinaryCompatible() && element.isSourceCompatible();
    }

    private static Optional<String> defaultOf(CtMethod method) {
        return Optional.ofNullable(method.getMethodInfo().getAttribute(AnnotationDefaultAttribute.tag))
                .map(Object::toString);
    }

    private static Stream<String> supertypes(CtClass type) {
        return Stream.concat(
                        Stream.of(type.getClassFile().getSuperclass()),
                        Stream.of(type.getClassFile().getInterfaces()))
                .filter(parent -> !parent.equals(Object.class.getName()));
    }

    private static Stream<String> ancestors(CtClass type) {
        return supertypes(type)
                .flatMap(parent -> Stream.concat(
                        Stream.of(parent),
                        Stream.ofNullable(type.getClassPool().getOrNull(parent)).flatMap(ApiComparison::ancestors)));
    }

    private static String parameters(JApiBehavior member) {
        return member.getParameters().stream()
                .map(parameter -> simple(parameter.getType()))
                .collect(Collectors.joining(", ", "(", ")"));
    }

    private static String simple(String binaryName) {
        return binaryName.replaceFirst(".*[.$]", "");
    }

    /** japicmp reports a change to a package-private member as incompatible. A member that becomes hidden still counts as removed. */
    private static boolean isHidden(CtMember member) {
        return !Modifier.isPublic(member.getModifiers()) && !Modifier.isProtected(member.getModifiers());
    }

    private static List<JApiCmpArchive> archives(SourceTree tree, String version, Path jars) {
        return tree.modules().stream()
                .map(module -> {
                    Path jar = jars.resolve(version + "-" + module.getFileName() + ".jar");
                    String classes = module.resolve("target/classes").toString();
                    int exit = ToolProvider.findFirst("jar")
                            .orElseThrow()
                            .run(System.out, System.err, "--create", "--file=" + jar, "-C", classes, ".");
                    assertThat(exit).isZero();
                    return new JApiCmpArchive(jar.toFile(), version);
                })
                .toList();
    }
}
