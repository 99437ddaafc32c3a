package io.distlock.spring.settings;

import io.distlock.spring.ApplicationClasses;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.core.io.support.ResourcePatternResolver;

/**
 * Finds classes that create an HTTP client and leave the choice of its JSON library to Spring. It reads bytecode, because such clients
 * are often not beans. Confined to one thread.
 */
final class DefaultHttpClients extends ClassVisitor {

    private static final Pattern CREATION =
            Pattern.compile("/RestTemplate\\.<init>\\((?!Ljava/)|/(Rest|Web)Client\\.(create|builder)\\((\\)|Ljava/)");
    private static final Pattern CHOICE =
            Pattern.compile("\\.(setMessageConverters|messageConverters|withJsonConverter|\\w+Json(En|De)coder)\\(");

    private boolean creates;
    private boolean chooses;

    private DefaultHttpClients() {
        super(SpringAsmInfo.ASM_VERSION);
    }

    static List<String> creatorsIn(List<String> packages, ResourcePatternResolver resources) {
        Set<String> classes = new TreeSet<>();
        ApplicationClasses.forEach(packages, resources, reader -> {
            DefaultHttpClients calls = new DefaultHttpClients();
            reader.accept(calls, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            if (calls.creates && !calls.chooses) {
                classes.add(reader.getClassName().replace('/', '.'));
            }
        });
        return List.copyOf(classes);
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        return new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public void visitMethodInsn(int opcode, String owner, String method, String types, boolean isInterface) {
                if (owner.startsWith("org/springframework/")) {
                    String call = owner + "." + method + types;
                    creates |= CREATION.matcher(call).find();
                    chooses |= CHOICE.matcher(call).find();
                }
            }
        };
    }
}
