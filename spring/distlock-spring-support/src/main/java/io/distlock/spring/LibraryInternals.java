package io.distlock.spring;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.commons.logging.Log;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.core.NativeDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Checks at startup that a library still has the members outside its stable API that distlock uses. Newer versions of libraries are
 * accepted, so a request would otherwise be the first to notice a change, or nothing would. Confined to one thread.
 *
 * <pre>{@code
 * LibraryInternals.of("Spring Framework").field(Holder.class, "resource").require("Joined connections");
 * }</pre>
 */
public final class LibraryInternals {

    private static final ClassLoader LOADER = LibraryInternals.class.getClassLoader();

    private final String library;
    private final Set<String> missing = new TreeSet<>();

    private LibraryInternals(String library) {
        this.library = library;
    }

    public static LibraryInternals of(String library) {
        return new LibraryInternals(library);
    }

    /** Expects a member that the caller has looked up itself. */
    public LibraryInternals expect(boolean isPresent, String member) {
        if (!isPresent) {
            missing.add(member);
        }
        return this;
    }

    public LibraryInternals field(Class<?> owner, String name) {
        return expect(ReflectionUtils.findField(owner, name) != null, owner.getName() + "." + name);
    }

    public LibraryInternals method(Class<?> owner, String name, Class<?>... parameters) {
        return expect(ReflectionUtils.findMethod(owner, name, parameters) != null, owner.getName() + "." + name);
    }

    /**
     * Expects every method that a class and its nested classes call, except in methods that catch {@link LinkageError}. A native image has
     * no class files, and was linked when it was built.
     *
     * @param caller the name of the class, which may itself fail to load
     */
    public LibraryInternals calledBy(String caller) {
        try (InputStream file = LOADER.getResourceAsStream(caller.replace('.', '/') + ".class")) {
            if (file == null) {
                return expect(NativeDetector.inNativeImage() || ClassUtils.isPresent(caller, LOADER), caller);
            }
            new ClassReader(file).accept(new Caller(), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Fails if a member is missing. For features on which atomicity or mutual exclusion depends.
     *
     * @param feature the subject of the message
     */
    public void require(String feature) {
        if (!missing.isEmpty()) {
            throw new ConfigurationException(
                    "%s cannot work with this version of %s, which lacks %s".formatted(feature, library, missing),
                    remedy());
        }
    }

    /**
     * Logs a warning if a member is missing.
     *
     * @param consequence a sentence that says what no longer works
     * @return whether all members are present
     */
    public boolean checkOrWarn(Log logger, String consequence) {
        if (!missing.isEmpty()) {
            logger.warn("This version of %s lacks %s. %s %s".formatted(library, missing, consequence, remedy()));
        }
        return missing.isEmpty();
    }

    private String remedy() {
        return "Upgrade distlock, or use a version of %s that the compatibility page of the manual lists as supported."
                .formatted(library);
    }

    private static boolean exists(String owner, String name, String descriptor) {
        try {
            Class<?> type = ClassUtils.forName(owner, LOADER);
            MethodType signature = MethodType.fromMethodDescriptorString(descriptor, LOADER);
            var unused = name.equals("<init>")
                    ? MethodHandles.publicLookup().findConstructor(type, signature)
                    : MethodHandles.publicLookup().findVirtual(type, name, signature);
            return true;
        } catch (IllegalAccessException staticOrNotPublic) {
            return !(staticOrNotPublic.getCause() instanceof NoClassDefFoundError);
        } catch (ReflectiveOperationException | TypeNotPresentException | LinkageError e) {
            return false;
        }
    }

    private final class Caller extends ClassVisitor {

        Caller() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public void visitNestMember(String nested) {
            calledBy(nested);
        }

        @Override
        public MethodVisitor visitMethod(
                int access,
                String name,
                String descriptor,
                @Nullable String signature,
                String @Nullable [] exceptions) {
            return new Calls();
        }
    }

    private final class Calls extends MethodVisitor {

        private final List<String> unresolved = new ArrayList<>();
        private boolean isGuarded;

        Calls() {
            super(SpringAsmInfo.ASM_VERSION);
        }

        @Override
        public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
            isGuarded |= Type.getInternalName(LinkageError.class).equals(type);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            resolve(owner, name, descriptor);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                if (argument instanceof Handle reference && reference.getDesc().startsWith("(")) {
                    resolve(reference.getOwner(), reference.getName(), reference.getDesc());
                }
            }
        }

        @Override
        public void visitEnd() {
            if (!isGuarded) {
                missing.addAll(unresolved);
            }
        }

        private void resolve(String owner, String name, String descriptor) {
            String type = owner.replace('/', '.');
            if (!type.startsWith("java.") && !type.startsWith("[") && !exists(type, name, descriptor)) {
                unresolved.add(type + "." + name);
            }
        }
    }
}
