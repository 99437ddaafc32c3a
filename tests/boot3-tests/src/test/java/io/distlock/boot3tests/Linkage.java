package io.distlock.boot3tests;

import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds what a class that was compiled against one class path lacks on another. Confined to one thread. */
final class Linkage {

    private static final Pattern CLASS_NAME = Pattern.compile("([a-z]\\w*\\.){2,}[A-Z][\\w$]*");

    private final ClassFiles compiled;
    private final ClassFiles running;

    Linkage(ClassLoader compiled, ClassLoader running) {
        this.compiled = new ClassFiles(compiled);
        this.running = new ClassFiles(running);
    }

    Set<String> problems(ClassFile file) {
        Set<String> problems = new TreeSet<>();
        file.types().stream()
                .filter(type -> running.find(type).isEmpty())
                .forEach(type -> problems.add("uses " + type));
        for (ClassFile.Reference reference : file.references()) {
            if (running.find(reference.owner())
                    .filter(owner -> !resolves(reference, owner))
                    .isPresent()) {
                problems.add("calls " + reference.owner() + "." + reference.member());
            }
        }
        file.members().keySet().stream()
                .filter(member -> overrides(compiled, file, member) && !overrides(running, file, member))
                .forEach(member -> problems.add("overrides " + member));
        if (!Modifier.isAbstract(file.access())) {
            running.supertypes(file)
                    .flatMap(supertype -> supertype.members().keySet().stream())
                    .filter(member -> isAbstract(file, member))
                    .forEach(member -> problems.add("lacks " + member));
        }
        file.texts().stream().filter(this::namesMissingClass).forEach(name -> problems.add("names " + name));
        return problems;
    }

    private boolean resolves(ClassFile.Reference reference, ClassFile owner) {
        if (owner.name().startsWith("java/")) {
            return true;
        }
        if (reference.member().startsWith("<init>")) {
            return owner.members().containsKey(reference.member());
        }
        boolean method = reference.member().contains("(");
        return (!method || reference.onInterface() == Modifier.isInterface(owner.access()))
                && running.hierarchy(owner).anyMatch(type -> type.members().containsKey(reference.member()));
    }

    private static boolean overrides(ClassFiles files, ClassFile file, String member) {
        return member.contains("(")
                && !member.startsWith("<")
                && files.supertypes(file)
                        .map(supertype -> supertype.members().get(member))
                        .anyMatch(
                                access -> access != null && !Modifier.isPrivate(access) && !Modifier.isStatic(access));
    }

    private boolean isAbstract(ClassFile file, String member) {
        return running.hierarchy(file)
                .map(type -> type.members().get(member))
                .allMatch(access -> access == null || Modifier.isAbstract(access));
    }

    /** Spring Boot's names count even if no test has the class, because auto-configurations are ordered by them. */
    private boolean namesMissingClass(String text) {
        String type = text.replace('.', '/');
        return CLASS_NAME.matcher(text).matches()
                && running.find(type).isEmpty()
                && (text.startsWith("org.springframework.boot.")
                        || compiled.find(type).isPresent());
    }
}
