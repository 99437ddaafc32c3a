package io.distlock.spring;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.apache.commons.logging.LogFactory;
import org.springframework.asm.ClassReader;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.ResourcePatternResolver;

/** Reads the bytecode of an application, for checks that only warn. Stateless. */
public final class ApplicationClasses {

    private ApplicationClasses() {}

    /** Visits the classes of the packages and their subpackages. Skips the rest of a package that cannot be read. */
    public static void forEach(
            List<String> packages, ResourcePatternResolver resources, Consumer<ClassReader> visitor) {
        for (String name : packages) {
            try {
                for (Resource file : resources.getResources("classpath*:" + name.replace('.', '/') + "/**/*.class")) {
                    visitor.accept(new ClassReader(file.getContentAsByteArray()));
                }
            } catch (IOException | RuntimeException e) {
                LogFactory.getLog(ApplicationClasses.class).debug("Cannot search package " + name, e);
            }
        }
    }
}
