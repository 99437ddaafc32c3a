package io.distlock.txn.autoconfigure.advice;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
import org.springframework.util.ClassUtils;

/** Finds the calls of a class that run under a monitor, or before a {@code finally} block that unlocks. Confined to one thread. */
final class LockReader extends ClassReader {

    private static final Pattern LOCK = Pattern.compile("(?i)(try|read|write)*lock(Interruptibly)?|acquire");
    private static final Pattern UNLOCK = Pattern.compile("(?i)(force)?unlock(Async|Read|Write)?|releaseLock");
    private static final Pattern LIBRARY = Pattern.compile("org/redisson/|com/baomidou/lock/");
    private static final Pattern CURATOR = Pattern.compile("org/apache/curator/.*/InterProcess.*(Lock|Mutex)");
    private static final Pattern JDK = Pattern.compile("java/util/concurrent/locks/(Reentrant|Stamped)");

    /** A helper can follow its callers, so each level of helpers needs another pass. */
    private static final int PASSES_MAX = 5;

    enum Kind {
        /** A monitor, or a lock of the JDK or a known library. */
        OTHER,
        /** An interface or wrapper, behind which there may be one of our locks. */
        UNKNOWN
    }

    /** A call, and the locks that its method holds meanwhile. */
    record Call(int offset, int line, List<Kind> locks) {}

    private record Range(Label start, Label end, Label handler) {}

    private final Map<String, List<Call>> methods = new HashMap<>();

    /** The methods that only release a lock. A call of one counts as that unlock. */
    private final Map<String, Kind> helpers = new HashMap<>();

    /** The methods that only acquire one. */
    private final Set<String> acquirers = new HashSet<>();

    private final boolean countsEveryLock;
    private int offset;

    private LockReader(InputStream file, boolean countsEveryLock) throws IOException {
        super(file);
        this.countsEveryLock = countsEveryLock;
    }

    /**
     * Returns the calls of each method that locks, by name and descriptor. Empty without a readable class file.
     *
     * @param countsEveryLock false to count only the locks of the known libraries
     */
    static Map<String, List<Call>> read(Class<?> type, boolean countsEveryLock) {
        try (InputStream file = type.getResourceAsStream(ClassUtils.getClassFileName(type))) {
            return file == null ? Map.of() : new LockReader(file, countsEveryLock).readMethods();
        } catch (IOException | RuntimeException e) {
            LogFactory.getLog(LockReader.class).debug("Cannot read " + type.getName(), e);
            return Map.of();
        }
    }

    @Override
    protected void readBytecodeInstructionOffset(int next) {
        offset = next;
    }

    private Map<String, List<Call>> readMethods() {
        ClassVisitor visitor = new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, @Nullable String type, String @Nullable [] thrown) {
                return new MethodReader(name + descriptor, countsEveryLock && (access & Opcodes.ACC_SYNCHRONIZED) != 0);
            }
        };
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            List<Object> before = List.of(Map.copyOf(helpers), Set.copyOf(acquirers));
            methods.clear();
            accept(visitor, SKIP_FRAMES);
            if (before.equals(List.of(helpers, acquirers))) {
                break;
            }
        }
        return methods;
    }

    /** Compilers turn both kinds of block into a handler of any exception, which stores it, unlocks, loads it and throws it. */
    private final class MethodReader extends MethodVisitor {

        private final String name;
        private final boolean isSynchronized;
        private final List<Range> ranges = new ArrayList<>();
        private final Map<Label, Integer> offsets = new HashMap<>();
        private final List<Call> calls = new ArrayList<>();
        private final Map<Label, Kind> unlocking = new HashMap<>();

        /** The handlers that are being read, with the variable of their exception once it is stored. */
        private final Map<Label, Integer> open = new HashMap<>();

        /** The handler that has just begun. Only that of a synchronized block exits a monitor before it does anything else. */
        private @Nullable Label begun;

        private @Nullable Kind released;
        private @Nullable Kind releasedByLambda;
        private boolean takesLock;

        /** Whether it releases in a {@code finally} block of its own, or may leave that to the end of the transaction. */
        private boolean timesRelease;

        private int line = -1;
        private int lastVariable = -1;

        MethodReader(String name, boolean isSynchronized) {
            super(SpringAsmInfo.ASM_VERSION);
            this.name = name;
            this.isSynchronized = isSynchronized;
        }

        @Override
        public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String exception) {
            if (exception == null) {
                ranges.add(new Range(start, end, handler));
            }
        }

        @Override
        public void visitLabel(Label label) {
            offsets.put(label, offset);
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
            begun = null;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean isInterface) {
            Kind kind = method.equals("forEach") ? releasedByLambda : releasedBy(owner, method, descriptor);
            if (kind != null) {
                released = kind;
                open.keySet().forEach(handler -> unlocking.putIfAbsent(handler, kind));
            } else if (acquires(owner, method, descriptor)) {
                takesLock = true;
                open.clear(); // a handler that takes a lock releases that one, and not one of its block
            }
            timesRelease |= (kind != null && !open.isEmpty()) || method.equals("registerSynchronization");
            releasedByLambda = null;
            begun = null;
            calls.add(new Call(offset, line, List.of()));
        }

        @Override
        public void visitInvokeDynamicInsn(String method, String descriptor, Handle factory, Object... arguments) {
            releasedByLambda = arguments.length > 1 && arguments[1] instanceof Handle target
                    ? releasedBy(target.getOwner(), target.getName(), target.getDesc())
                    : null;
        }

        @Override
        public void visitEnd() {
            if (isSynchronized || !unlocking.isEmpty()) {
                calls.replaceAll(call -> new Call(call.offset(), call.line(), locksAt(call.offset())));
                methods.put(name, calls);
            }
            helpers.remove(name);
            acquirers.remove(name);
            if (released != null && !takesLock && !timesRelease) {
                helpers.put(name, released);
            } else if (released == null && takesLock) {
                acquirers.add(name);
            }
        }

        /** Not the view that {@code readLock()} returns, nor the read lock that Kotlin's {@code write} takes again before it unlocks. */
        private boolean acquires(String owner, String method, String descriptor) {
            return (LOCK.matcher(method).matches() && !descriptor.endsWith("Lock;") && !owner.endsWith("$ReadLock"))
                    || (owner.equals(getClassName()) && acquirers.contains(method + descriptor));
        }

        /** Null unless the call releases a lock that may be another library's. The name alone counts only in a {@code finally} block. */
        private @Nullable Kind releasedBy(String owner, String method, String descriptor) {
            if (method.equals("release") && CURATOR.matcher(owner).matches()) {
                return Kind.OTHER;
            }
            if (owner.equals(getClassName()) && helpers.containsKey(method + descriptor)) {
                return helpers.get(method + descriptor);
            }
            if (!UNLOCK.matcher(method).matches() || (owner + descriptor).contains("io/distlock/lock/")) {
                return null;
            }
            if (LIBRARY.matcher(owner).lookingAt()) {
                return Kind.OTHER;
            }
            if (!countsEveryLock || (open.isEmpty() && !owner.startsWith("java/util/concurrent/locks/"))) {
                return null;
            }
            return JDK.matcher(owner).lookingAt() ? Kind.OTHER : Kind.UNKNOWN;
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
            return locks;
        }
    }
}
