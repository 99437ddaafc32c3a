package io.distlock.txn.autoconfigure.advice;

import io.distlock.spring.ApplicationClasses;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.commons.logging.LogFactory;
import org.springframework.asm.ClassReader;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationPackages;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;

/** Finds the lock libraries that have a bean, and whose locks a class of the application refers to. Stateless. */
final class OtherLockLibraries {

    /** @param locks matches the bytecode names of its lock types, also inside a signature */
    private record Library(String beanType, Pattern locks) {}

    private static final List<Library> LIBRARIES = List.of(
            new Library("org.redisson.api.RedissonClient", Pattern.compile("org/redisson/api/R\\w*Lock")),
            new Library(
                    "org.springframework.integration.support.locks.LockRegistry",
                    Pattern.compile("org/springframework/integration/[\\w/]*LockRegistry")),
            new Library("com.baomidou.lock.LockTemplate", Pattern.compile("com/baomidou/lock/")));

    /** These refer to lock types whether or not the application takes a lock. */
    private static final Pattern FRAMEWORKS =
            Pattern.compile("java\\.|org\\.(springframework|redisson)\\.|com\\.baomidou\\.|io\\.distlock\\.lock\\.");

    /** The lock starter declares it whether or not the application uses it. */
    private static final String OWN_REGISTRY = "distlockLockRegistry";

    private static final int UTF8_CONSTANT = 1;

    private OtherLockLibraries() {}

    /** Returns the names of their beans. Reads bytecode only if there is such a bean. */
    static List<String> usedIn(ConfigurableListableBeanFactory beans) {
        List<Library> present = LIBRARIES.stream()
                .filter(library -> beanNames(library, beans).findAny().isPresent())
                .toList();
        if (present.isEmpty()) {
            return List.of();
        }
        Set<Library> used = new HashSet<>();
        forEachClass(beans, reader -> present.stream()
                .filter(library -> !used.contains(library) && refersTo(reader, library.locks()))
                .forEach(used::add));
        return present.stream()
                .filter(used::contains)
                .flatMap(library -> beanNames(library, beans))
                .toList();
    }

    private static Stream<String> beanNames(Library library, ConfigurableListableBeanFactory beans) {
        ClassLoader loader = beans.getBeanClassLoader();
        return ClassUtils.isPresent(library.beanType(), loader)
                ? Stream.of(beans.getBeanNamesForType(
                                ClassUtils.resolveClassName(library.beanType(), loader), true, false))
                        .filter(name -> !name.equals(OWN_REGISTRY))
                : Stream.empty();
    }

    /** The beans of a common module can be outside the application's packages. */
    private static void forEachClass(ConfigurableListableBeanFactory beans, Consumer<ClassReader> visitor) {
        if (AutoConfigurationPackages.has(beans)) {
            ApplicationClasses.forEach(
                    AutoConfigurationPackages.get(beans),
                    new PathMatchingResourcePatternResolver(beans.getBeanClassLoader()),
                    visitor);
        }
        List<Class<?>> types = new ArrayList<>();
        for (String name : beans.getBeanDefinitionNames()) {
            Class<?> type = beans.getType(name, false);
            if (type != null) {
                types.add(ClassUtils.getUserClass(type));
            }
        }
        types.stream()
                .filter(type -> !FRAMEWORKS.matcher(type.getName()).lookingAt())
                .distinct()
                .forEach(type -> read(type, visitor));
    }

    private static void read(Class<?> type, Consumer<ClassReader> visitor) {
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            if (file != null) {
                visitor.accept(new ClassReader(file));
            }
        } catch (IOException | RuntimeException e) {
            LogFactory.getLog(OtherLockLibraries.class).debug("Cannot read " + type.getName(), e);
        }
    }

    private static boolean refersTo(ClassReader reader, Pattern types) {
        for (int item = 1; item < reader.getItemCount(); item++) {
            int offset = reader.getItem(item);
            if (offset > 0 && reader.readByte(offset - 1) == UTF8_CONSTANT) {
                char[] text = new char[reader.readUnsignedShort(offset)];
                for (int i = 0; i < text.length; i++) {
                    text[i] = (char) reader.readByte(offset + Short.BYTES + i);
                }
                if (types.matcher(new String(text)).find()) {
                    return true;
                }
            }
        }
        return false;
    }
}
