package io.distlock.txn.autoconfigure.synchronization;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds the {@link ThreadLocal} fields that a callback uses, by reading its bytecode and that of the application methods it calls. The result is
 * an estimate: a call may be skipped, overridden or run on another thread. Confined to one thread.
 */
final class ThreadLocalScan {

    /** Each use overrides the earlier ones. */
    enum Use {
        READ,
        /** The callback can remove it, empty it or set a constant. */
        RESET,
        /** It always calls another object that removes it. That can be a proxy which runs the method on another thread. */
        DELEGATED_REMOVAL,
        /** It always removes it. */
        REMOVAL,
        /** It sets other values. */
        CHANGE
    }

    private static final int DEPTH_MAX = 4;
    private static final int METHODS_MAX = 200;

    /** Their thread-locals belong to the thread, and not to a transaction. */
    private static final Pattern LIBRARIES = Pattern.compile(
            "\\[|(?:javax?|jakarta|jdk|kotlin|reactor|ch\\.qos|com\\.(?:baomidou|alibaba|fasterxml|google)|tools\\.jackson"
                    + "|io\\.(?:micrometer|netty|opentelemetry)|org\\.(?:apache|hibernate|slf4j|springframework))\\."
                    + "|io\\.distlock\\.(?:lock|spring|txn)\\.");

    private final Class<?> callback;
    private final Map<Field, Use> uses = new LinkedHashMap<>();
    private final Set<String> visited = new HashSet<>();

    private ThreadLocalScan(Class<?> callback) {
        this.callback = callback;
    }

    static boolean isOfApplication(Class<?> type) {
        return !LIBRARIES.matcher(type.getName()).lookingAt();
    }

    /** @param methods selects by name where the scan begins */
    static Map<Field, Use> of(Class<?> callback, Predicate<String> methods) {
        ThreadLocalScan scan = new ThreadLocalScan(callback);
        scan.scan(callback, (name, descriptor) -> methods.test(name), null);
        return scan.uses;
    }

    private void scan(Class<?> start, BiPredicate<String, String> methods, @Nullable Code caller) {
        for (Class<?> type = start; type != null && isOfApplication(type); type = type.getSuperclass()) {
            Class<?> owner = type;
            try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
                new ClassReader(file)
                        .accept(
                                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                                    @Override
                                    public @Nullable MethodVisitor visitMethod(
                                            int access,
                                            String name,
                                            String descriptor,
                                            @Nullable String signature,
                                            String @Nullable [] exceptions) {
                                        return methods.test(name, descriptor)
                                                        && visited.add(owner.getName() + "." + name + descriptor)
                                                ? new Code(caller, owner, access)
                                                : null;
                                    }
                                },
                                ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            } catch (IOException | IllegalArgumentException | LinkageError noBytecode) {
                ReflectionUtils.doWithLocalFields(type, field -> record(field, Use.CHANGE));
            }
        }
    }

    private void record(Field field, Use use) {
        if (ThreadLocal.class.isAssignableFrom(field.getType()) && ApplicationFields.tryOpen(field)) {
            uses.merge(field, use, BinaryOperator.maxBy(Comparator.naturalOrder()));
        }
    }

    /** Empty for a library's class, and if the class or a type that it names is missing. */
    private <T> Optional<T> load(String internalName, Function<Class<?>, @Nullable T> member) {
        String name = internalName.replace('/', '.');
        try {
            return LIBRARIES.matcher(name).lookingAt()
                    ? Optional.empty()
                    : Optional.ofNullable(member.apply(ClassUtils.forName(name, callback.getClassLoader())));
        } catch (ClassNotFoundException | RuntimeException | LinkageError optional) {
            return Optional.empty();
        }
    }

    /** Whether the callback's class, a superclass or a class of the same source file declares the field. */
    static boolean isOwn(Field field, Class<?> callback) {
        return field.getDeclaringClass().isAssignableFrom(callback)
                || outermost(field.getDeclaringClass()).equals(outermost(callback));
    }

    private static Class<?> outermost(Class<?> type) {
        return type.getEnclosingClass() == null ? type : outermost(type.getEnclosingClass());
    }

    /** Attributes each call to the thread-local that the method loaded last. */
    private final class Code extends MethodVisitor {

        private final int depth;

        /** The first class on the way here, other than the callback's, whose method can be overridden. */
        private final @Nullable Class<?> delegate;

        private final Set<Label> passed = new HashSet<>();
        private final Set<Label> jumpTargets = new HashSet<>();
        private boolean mayBeSkipped;
        private boolean isInLambda;
        private @Nullable Field loaded;
        private boolean hasLoadedVariable;

        Code(@Nullable Code caller, Class<?> owner, int access) {
            super(SpringAsmInfo.ASM_VERSION);
            boolean isDirect = owner.isAssignableFrom(callback)
                    || (access & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL)) != 0;
            this.depth = caller == null ? 0 : caller.depth + 1;
            this.delegate = caller != null && caller.delegate != null ? caller.delegate : isDirect ? null : owner;
            this.mayBeSkipped = caller != null && caller.isConditional();
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            Field field =
                    load(owner, type -> ReflectionUtils.findField(type, name)).orElse(null);
            if (field != null && ThreadLocal.class.isAssignableFrom(field.getType())) {
                loaded = field;
                hasLoadedVariable = false;

                record(field, Use.READ);
            }
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            hasLoadedVariable = true;
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            jumpTargets.add(target);
        }

        @Override
        public void visitLabel(Label label) {
            passed.add(label);
        }

        @Override
        public void visitTableSwitchInsn(int min, int max, Label fallback, Label... labels) {
            mayBeSkipped = true;
        }

        @Override
        public void visitLookupSwitchInsn(Label fallback, int[] keys, Label[] labels) {
            mayBeSkipped = true;
        }

        @Override
        public void visitInsn(int opcode) {
            mayBeSkipped |= opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (loaded != null) {
                classify(loaded, owner, name);
            }
            follow(owner, name, descriptor);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            isInLambda = true;
            for (Object argument : arguments) {
                if (argument instanceof Handle lambda) {
                    follow(lambda.getOwner(), lambda.getName(), lambda.getDesc());
                }
            }
            isInLambda = false;
        }

        /** Whether the callback can complete without the current instruction. */
        private boolean isConditional() {
            return mayBeSkipped || isInLambda || !passed.containsAll(jumpTargets);
        }

        private void classify(Field field, String owner, String method) {
            boolean isOnField = owner.equals(Type.getInternalName(field.getType()));
            boolean isOnContent = owner.startsWith("java/util/");
            if ((isOnField && method.equals("set") && hasLoadedVariable) || (isOnContent && method.equals("push"))) {
                record(field, Use.CHANGE);
            } else if (isOnField && method.equals("remove") && !isConditional()) {
                record(field, delegate == null || isOwn(field, delegate) ? Use.REMOVAL : Use.DELEGATED_REMOVAL);
            } else if ((isOnField && method.matches("set|remove"))
                    || (isOnContent && method.matches("clear|poll.*|pop"))) {
                record(field, Use.RESET);
            }
        }

        private void follow(String owner, String name, String descriptor) {
            if (depth < DEPTH_MAX && visited.size() < METHODS_MAX) {
                load(owner, type -> type)
                        .ifPresent(type -> scan(
                                type.isAssignableFrom(callback) ? callback : type,
                                (found, signature) -> found.equals(name) && signature.equals(descriptor),
                                this));
            }
        }
    }
}
