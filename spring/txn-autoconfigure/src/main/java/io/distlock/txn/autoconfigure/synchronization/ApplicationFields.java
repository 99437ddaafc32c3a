package io.distlock.txn.autoconfigure.synchronization;

import java.lang.reflect.Field;
import java.util.Optional;
import org.springframework.util.ReflectionUtils;

/** Opens fields of the application's classes, also on the module path. Stateless. */
public final class ApplicationFields {

    /** Applications open their packages to this name, although the code that reads them is in another module. */
    private static final String STARTER_MODULE = "io.distlock.txn.autoconfigure";

    private ApplicationFields() {}

    /** Returns whether {@link ReflectionUtils} may now read and write the field. */
    public static boolean tryOpen(Field field) {
        if (field.trySetAccessible()) {
            return true;
        }
        Module owner = field.getDeclaringClass().getModule();
        String name = field.getDeclaringClass().getPackageName();
        boolean openToStarter = Optional.ofNullable(owner.getLayer())
                .flatMap(layer -> layer.findModule(STARTER_MODULE))
                .filter(starter -> owner.isOpen(name, starter))
                .isPresent();
        if (!openToStarter || !owner.isOpen(name, ReflectionUtils.class.getModule())) {
            return false;
        }
        ReflectionUtils.makeAccessible(field);
        return true;
    }
}
