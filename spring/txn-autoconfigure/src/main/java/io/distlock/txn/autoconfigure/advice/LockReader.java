package io.distlock.txn.autoconfigure.advice;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.commons.logging.LogFactory;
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
import org.springframework.util.ObjectUtils;

/**
 * Finds the calls of a method that run under a monitor, before a {@code finally} block that unlocks, or between an acquisition and a release.
 * Follows calls into the method's own class and those of the application. Confined to one thread.
 */
final class LockReader {

    private static final Pattern LOCK =
            Pattern.compile("(?i)(try|read|write)*lock(Interruptibly|Async|AndGetToken)?|acquire");
    private static final Pattern UNLOCK = Pattern.compile("(?i)(force)?unlock(Async|Read|Write)?|releaseLock");
    private static final Pattern LIBRARY = Pattern.compile("org/redisson/|com/baomidou/lock/");
    private static final Pattern CURATOR = Pattern.compile("org/apache/curator/.*/InterProcess.*(Lock|Mutex)");
    private static final Pattern JDK = Pattern.compile("java/util/concurrent/locks/(Reentrant|Stamped)");

    private static final String CURATOR_LOCKER = "org/apache/curator/framework/recipes/locks/Locker";

    /** The arguments with which a helper could release its caller's lock later. */
    private static final Pattern HANDOVER = Pattern.compile("\\(.*(Lock|Mutex|Runnable);.*\\).*");

    /** The levels of helpers that are read. */
    private static final int DEPTH_MAX = 4;

    enum Kind {
        /** A monitor, or a lock of the JDK or a known library. */
        OTHER,
        /** An interface or wrapper, behind which there may be one of our locks. */
        UNKNOWN
    }

    /** A call, and the locks that its method holds meanwhile. */
    record Call(int offset, int line, List<Kind> locks) {}

    /**
     * What a call does to the locks of its caller.
     *
     * @param closed the lock that closing its result releases
     * @param defers whether it may leave a release to the end of the transaction
     */
    record Effect(boolean acquires, @Nullable Kind released, @Nullable Kind closed, boolean defers) {

        static final Effect NONE = new Effect(false, null, null, false);

        static Effect releasing(Kind kind) {
            return new Effect(false, kind, null, false);
        }

        boolean changesLocks() {
            return acquires || released != null;
        }
    }

    private record Range(Label start, Label end, Label handler) {}

    private final Class<?> type;
    private final Predicate<String> isApplication;
    private final Map<String, Optional<byte[]>> files = new HashMap<>();
    private final Map<String, Effect> helpers = new HashMap<>();

    private LockReader(Class<?> type, Predicate<String> isApplication) {
        this.type = type;
        this.isApplication = isApplication;
    }

    /**
     * Returns the calls of a method. Empty if it does not lock, or without a readable class file.
     *
     * @param method its name and descriptor
     * @param isApplication tests the name of a class. In other classes, only the locks of the known libraries count
     */
    static List<Call> read(Class<?> type, String method, Predicate<String> isApplication) {
        try {
            return new LockReader(type, isApplication)
                    .read(Type.getInternalName(type), method, 0)
                    .map(MethodReader::calls)
                    .orElse(List.of());
        } catch (RuntimeException e) {
            LogFactory.getLog(LockReader.class).debug("Cannot read " + type.getName(), e);
            return List.of();
        }
    }

    /** Whether a method has the name of a release, and is not that of one of our locks. */
    static boolean isUnlock(String owner, String method, String descriptor) {
        return UNLOCK.matcher(method).matches() && !(owner + descriptor).contains("io/distlock/lock/");
    }

    private Optional<MethodReader> read(String owner, String method, int depth) {
        return files.computeIfAbsent(owner, this::load).flatMap(file -> new ClassFile(file).read(method, depth));
    }

    private Optional<byte[]> load(String owner) {
        try (InputStream file = type.getResourceAsStream("/" + owner + ".class")) {
            return file == null ? Optional.empty() : Optional.of(file.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads one method, and knows the offset of its current instruction. */
    private final class ClassFile extends ClassReader {

        private int offset;
        private @Nullable MethodReader found;

        ClassFile(byte[] file) {
            super(file);
        }

        @Override
        protected void readBytecodeInstructionOffset(int next) {
            offset = next;
        }

        Optional<MethodReader> read(String method, int depth) {
            ClassVisitor visitor = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                @Override
                public @Nullable MethodVisitor visitMethod(
                        int access,
                        String name,
                        String descriptor,
                        @Nullable String generic,
                        String @Nullable [] thrown) {
                    if (!method.equals(name + descriptor)) {
                        return null;
                    }
                    found = new MethodReader(ClassFile.this, access, depth);
                    return found;
                }
            };
            accept(visitor, SKIP_FRAMES);
            return found == null && isApplication(getSuperName())
                    ? LockReader.this.read(getSuperName(), method, depth)
                    : Optional.ofNullable(found);
        }
    }

    private boolean isApplication(String internalName) {
        return isApplication.test(ClassUtils.convertResourcePathToClassName(internalName));
    }

    /** Compilers turn both kinds of block into a handler of any exception, which stores it, unlocks, loads it and throws it. */
    private final class MethodReader extends MethodVisitor {

        private final ClassFile file;
        private final int depth;
        private final boolean countsEveryLock;
        private final boolean isSynchronized;
        private final List<Range> ranges = new ArrayList<>();
        private final Map<Label, Integer> offsets = new HashMap<>();
        private final LockFlow flow = new LockFlow(offsets);
        private final List<Call> calls = new ArrayList<>();
        private final Map<Label, Kind> unlocking = new HashMap<>();

        /** The handlers that are being read, with the variable of their exception once it is stored. */
        private final Map<Label, Integer> open = new HashMap<>();

        /** The handler that has just begun. Only that of a synchronized block exits a monitor before it does anything else. */
        private @Nullable Label begun;

        /** The types whose {@code close} method releases a lock, because a lambda or helper has returned such an instance. */
        private final Map<String, Kind> closeables = new HashMap<>();

        private @Nullable Kind released;
        private @Nullable Kind closed;
        private Effect lambda = Effect.NONE;
        private boolean takesLock;
        private boolean releasesInFinally;
        private boolean defers;

        private int line = -1;
        private int lastVariable = -1;

        MethodReader(ClassFile file, int access, int depth) {
            super(SpringAsmInfo.ASM_VERSION);
            this.file = file;
            this.depth = depth;
            this.countsEveryLock = isApplication(file.getClassName());
            this.isSynchronized = countsEveryLock && (access & Opcodes.ACC_SYNCHRONIZED) != 0;
        }

        List<Call> calls() {
            return isSynchronized || !unlocking.isEmpty() || released != null
                    ? calls.stream()
                            .map(call -> new Call(call.offset(), call.line(), locksAt(call.offset())))
                            .toList()
                    : List.of();
        }

        /** Only a helper that does nothing but acquire, or nothing but release, changes the locks of its caller. */
        Effect effect() {
            if (released == null) {
                return new Effect(takesLock, null, closed, defers);
            }
            return new Effect(false, takesLock || releasesInFinally || defers ? null : released, null, defers);
        }

        @Override
        public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String exception) {
            if (exception == null) {
                ranges.add(new Range(start, end, handler));
            }
        }

        @Override
        public void visitLabel(Label label) {
            offsets.put(label, file.offset);
            if (ranges.stream().anyMatch(range -> range.handler().equals(label))) {
                open.put(label, -1);
                begun = label;
            }
        }

        @Override
        public void visitLineNumber(int number, Label start) {
            line = number;
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            if (opcode == Opcodes.ASTORE) {
                open.replaceAll((handler, known) -> known < 0 ? variable : known);
            }
            lastVariable = variable;
        }

        @Override
        public void visitInsn(int opcode) {
            if (opcode == Opcodes.ATHROW) {
                open.values().removeAll(Collections.singleton(lastVariable));
            } else if (opcode == Opcodes.MONITOREXIT && countsEveryLock && begun != null) {
                unlocking.put(begun, Kind.OTHER);
            }
            if (opcode == Opcodes.ATHROW || (opcode >= Opcodes.IRETURN && opcode <= Opcodes.RETURN)) {
                flow.jump(file.offset, List.of(), false);
            }
            begun = null;
        }

        @Override
        public void visitJumpInsn(int opcode, Label target) {
            flow.jump(file.offset, List.of(target), opcode != Opcodes.GOTO);
        }

        @Override
        public void visitTableSwitchInsn(int min, int max, Label otherwise, Label... cases) {
            flow.jump(file.offset, List.of(ObjectUtils.addObjectToArray(cases, otherwise)), false);
        }

        @Override
        public void visitLookupSwitchInsn(Label otherwise, int[] keys, Label[] cases) {
            visitTableSwitchInsn(0, 0, otherwise, cases);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
            Effect effect =
                    method.equals("forEach") || lambda.acquires() ? lambda : effectOf(owner, method, descriptor);
            Kind kind = effect.released();
            if (kind != null) {
                released = kind;
                releasesInFinally |= !open.isEmpty();
                open.keySet().forEach(handler -> unlocking.putIfAbsent(handler, kind));
            } else if (effect.acquires()) {
                takesLock = true;
                // A handler that takes a lock releases that one, and not one of its block. Kotlin's write takes a read
                // lock again first.
                if (!owner.endsWith("$ReadLock")) {
                    open.clear();
                }
            }
            returned(
                    descriptor,
                    method.equals("<init>") ? effectOf(owner, "close", "()V").released() : effect.closed());
            defers |= method.equals("registerSynchronization")
                    || (effect.defers() && HANDOVER.matcher(descriptor).matches());
            lambda = Effect.NONE;
            begun = null;
            flow.call(file.offset, effect);
            calls.add(new Call(file.offset, line, List.of()));
        }

        @Override
        public void visitInvokeDynamicInsn(String method, String descriptor, Handle factory, Object... arguments) {
            lambda = arguments.length > 1 && arguments[1] instanceof Handle target
                    ? effectOf(target.getOwner(), target.getName(), target.getDesc())
                    : Effect.NONE;
            returned(descriptor, method.equals("close") ? lambda.released() : null);
        }

        private void returned(String descriptor, @Nullable Kind releasedByClose) {
            if (releasedByClose != null) {
                closed = releasedByClose;
                closeables.put(Type.getReturnType(descriptor).getInternalName(), releasedByClose);
            }
        }

        private Effect effectOf(String owner, String method, String descriptor) {
            Kind kind = releasedBy(owner, method, descriptor);
            if (kind != null) {
                return Effect.releasing(kind);
            }
            Effect helper = helper(owner, method + descriptor);
            if (helper.released() != null) {
                return helper;
            }
            // The name alone counts only in a finally block.
            if (countsEveryLock && !open.isEmpty() && isUnlock(owner, method, descriptor)) {
                return Effect.releasing(Kind.UNKNOWN);
            }
            // Not the view that readLock() returns.
            boolean acquires =
                    (LOCK.matcher(method).matches() && !descriptor.endsWith("Lock;")) || owner.equals(CURATOR_LOCKER);
            return new Effect(acquires || helper.acquires(), null, helper.closed(), helper.defers());
        }

        /** Null unless the call releases a lock of a known type. */
        private @Nullable Kind releasedBy(String owner, String method, String descriptor) {
            if (method.equals("close")) {
                return owner.equals(CURATOR_LOCKER) ? Kind.OTHER : closeables.get(owner);
            }
            if (method.equals("release") && CURATOR.matcher(owner).matches()) {
                return Kind.OTHER;
            }
            if (!isUnlock(owner, method, descriptor)) {
                return null;
            }
            if (LIBRARY.matcher(owner).lookingAt()) {
                return Kind.OTHER;
            }
            if (!countsEveryLock || !owner.startsWith("java/util/concurrent/locks/")) {
                return null;
            }
            return JDK.matcher(owner).lookingAt() ? Kind.OTHER : Kind.UNKNOWN;
        }

        private Effect helper(String owner, String method) {
            if (depth == DEPTH_MAX || !(owner.equals(file.getClassName()) || isApplication(owner))) {
                return Effect.NONE;
            }
            String key = depth + owner + "." + method;
            Effect effect = helpers.get(key);
            if (effect == null) {
                effect =
                        read(owner, method, depth + 1).map(MethodReader::effect).orElse(Effect.NONE);
                helpers.put(key, effect);
            }
            return effect;
        }

        private List<Kind> locksAt(int at) {
            List<Kind> locks = new ArrayList<>(isSynchronized ? List.of(Kind.OTHER) : List.of());
            for (Range range : ranges) {
                Kind kind = unlocking.get(range.handler());
                if (kind != null
                        && offsets.getOrDefault(range.start(), 0) <= at
                        && at < offsets.getOrDefault(range.end(), 0)) {
                    locks.add(kind);
                }
            }
            return locks.isEmpty() && !defers ? flow.heldAt(at).stream().toList() : locks;
        }
    }
}
