package io.distlock.txn.autoconfigure.advice;

import java.io.IOException;
import java.util.List;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.util.ClassUtils;

/** Determines whether an application has any code in which {@link LockReader} could find a lock. Confined to one thread. */
final class LockUsage extends ClassVisitor {

    /** The locks of these libraries count in any class. */
    private static final List<String> LIBRARIES = List.of(
            "org.redisson.api.RLock",
            "com.baomidou.lock.LockTemplate",
            "org.apache.curator.framework.recipes.locks.Locker",
            "org.springframework.integration.support.locks.LockRegistry");

    private boolean hasLock;

    private LockUsage() {
        super(SpringAsmInfo.ASM_VERSION);
    }

    /** Returns false only if there is no lock library, and the packages have classes, none of which synchronizes or unlocks. */
    static boolean mayFindLocks(List<String> packages, @Nullable ClassLoader loader) {
        try {
            if (LIBRARIES.stream().anyMatch(type -> ClassUtils.isPresent(type, loader))) {
                return true;
            }
            for (String name : packages) {
                String classes = name.replace('.', '/') + "/**/*.class";
                // The second search is slow, but also covers multi-release jars, and jars without entries for
                // directories.
                if (name.isEmpty() || hasLocks(classes, loader) || hasLocks("**/" + classes, loader)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | RuntimeException | LinkageError e) {
            LogFactory.getLog(LockUsage.class).debug("Cannot read the classes in " + packages, e);
            return true;
        }
    }

    private static boolean hasLocks(String pattern, @Nullable ClassLoader loader) throws IOException {
        Resource[] files = new PathMatchingResourcePatternResolver(loader).getResources("classpath*:" + pattern);
        LockUsage scan = new LockUsage();
        for (int i = 0; i < files.length && !scan.hasLock; i++) {
            new ClassReader(files[i].getContentAsByteArray())
                    .accept(scan, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        }
        return scan.hasLock || files.length == 0;
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String generic, String @Nullable [] thrown) {
        hasLock |= (access & Opcodes.ACC_SYNCHRONIZED) != 0;
        return new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public void visitInsn(int opcode) {
                hasLock |= opcode == Opcodes.MONITOREXIT;
            }

            @Override
            public void visitMethodInsn(int opcode, String owner, String method, String type, boolean isInterface) {
                hasLock |= LockReader.isUnlock(owner, method, type);
            }

            @Override
            public void visitInvokeDynamicInsn(String method, String type, Handle factory, Object... arguments) {
                hasLock |= arguments.length > 1
                        && arguments[1] instanceof Handle target
                        && LockReader.isUnlock(target.getOwner(), target.getName(), target.getDesc());
            }
        };
    }
}
