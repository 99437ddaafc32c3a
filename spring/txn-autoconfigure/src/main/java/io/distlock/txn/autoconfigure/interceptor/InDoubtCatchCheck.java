package io.distlock.txn.autoconfigure.interceptor;

import io.distlock.diagnostics.Problems;
import io.distlock.diagnostics.catalog.TransactionProblem;
import io.distlock.txn.TransactionInDoubtException;
import java.io.IOException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Reports a catch block that compiles but misses its exception: one for the core {@link TransactionInDoubtException} around a direct call
 * of an annotated method, which throws the Spring exception of the same name. Reads the bytecode of those beans only that have a field
 * whose type is annotated. Confined to one thread.
 */
final class InDoubtCatchCheck extends ClassVisitor {

    private static final Log logger = LogFactory.getLog(InDoubtCatchCheck.class);
    private static final String CORE = Type.getInternalName(TransactionInDoubtException.class);
    private static final String SPRING =
            Type.getInternalName(io.distlock.txn.autoconfigure.manager.TransactionInDoubtException.class);

    private final Set<String> annotatedMethods;
    private final Set<String> affectedMethods = new TreeSet<>();

    private InDoubtCatchCheck(Set<String> annotatedMethods) {
        super(SpringAsmInfo.ASM_VERSION);
        this.annotatedMethods = annotatedMethods;
    }

    static void check(Class<?> beanType, Problems problems) {
        Class<?> type = ClassUtils.getUserClass(beanType);
        if (type.getName().startsWith("org.springframework.")) {
            return;
        }
        for (String method : affectedMethods(type)) {
            problems.reportAtStartup(
                    TransactionProblem.WRONG_IN_DOUBT_EXCEPTION,
                    type.getName(),
                    method,
                    CORE.replace('/', '.'),
                    SPRING.replace('/', '.'));
        }
    }

    private static Set<String> affectedMethods(Class<?> type) {
        try {
            Set<String> annotated = annotatedMethodsOfFields(type);
            if (annotated.isEmpty()) {
                return Set.of();
            }
            InDoubtCatchCheck check = new InDoubtCatchCheck(annotated);
            new ClassReader(new ClassPathResource(ClassUtils.getClassFileName(type), type).getContentAsByteArray())
                    .accept(check, ClassReader.SKIP_DEBUG);
            return check.affectedMethods;
        } catch (IOException | RuntimeException | LinkageError e) {
            logger.debug("Cannot inspect the catch blocks of " + type.getName(), e);
            return Set.of();
        }
    }

    private static Set<String> annotatedMethodsOfFields(Class<?> type) {
        Set<String> annotated = new HashSet<>();
        ReflectionUtils.doWithFields(type, field -> {
            for (Method method : DistributedTransactionValidator.annotatedMethods(field.getType())) {
                annotated.add(Type.getInternalName(field.getType()) + "." + method.getName()
                        + Type.getMethodDescriptor(method));
            }
        });
        return annotated;
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        return new CallVisitor(name);
    }

    private record TryBlock(Label start, Label end, @Nullable String caught) {}

    private final class CallVisitor extends MethodVisitor {

        private final String method;
        private final List<TryBlock> blocks = new ArrayList<>();
        private final Set<Label> passed = new HashSet<>();

        CallVisitor(String method) {
            super(SpringAsmInfo.ASM_VERSION);
            this.method = method;
        }

        @Override
        public void visitTryCatchBlock(Label start, Label end, Label handler, @Nullable String type) {
            blocks.add(new TryBlock(start, end, type));
        }

        @Override
        public void visitLabel(Label label) {
            passed.add(label);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (annotatedMethods.contains(owner + "." + name + descriptor) && catches(CORE) && !catches(SPRING)) {
                affectedMethods.add(method);
            }
        }

        private boolean catches(String type) {
            return blocks.stream()
                    .anyMatch(block -> type.equals(block.caught())
                            && passed.contains(block.start())
                            && !passed.contains(block.end()));
        }
    }
}
