package io.distlock.boot3tests;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * What a class file declares and refers to, with internal names.
 *
 * @param members access flags by name and descriptor, such as {@code size:()I}
 * @param texts all texts of the constant pool, including string literals and annotation values
 */
record ClassFile(
        String name,
        int access,
        List<String> supertypes,
        Map<String, Integer> members,
        Set<String> types,
        List<Reference> references,
        List<String> texts) {

    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([a-z]\\w*(?:/[\\w$]+)+)[;<]");

    // Constant pool tags, from section 4.4 of the JVM specification.
    private static final int UTF8 = 1;
    private static final int CLASS = 7;
    private static final int FIELD = 9;
    private static final int METHOD = 10;
    private static final int INTERFACE_METHOD = 11;

    record Reference(String owner, String member, boolean onInterface) {}

    static ClassFile read(byte[] bytes) {
        ClassReader reader = new ClassReader(bytes);
        List<String> supertypes = new ArrayList<>(List.of(reader.getInterfaces()));
        if (reader.getSuperName() != null) {
            supertypes.add(0, reader.getSuperName());
        }
        ClassFile file = new ClassFile(
                reader.getClassName(),
                reader.getAccess(),
                supertypes,
                members(reader),
                new TreeSet<>(),
                new ArrayList<>(),
                new ArrayList<>());
        file.addEnumConstantsOfAnnotations(reader);
        char[] buffer = new char[reader.getMaxStringLength()];
        for (int item = 1; item < reader.getItemCount(); item++) {
            // The slot after a long or a double is empty.
            if (reader.getItem(item) != 0) {
                file.addConstant(reader, bytes, reader.getItem(item), buffer);
            }
        }
        file.types.removeIf(type -> type.startsWith("["));
        return file;
    }

    private void addConstant(ClassReader reader, byte[] bytes, int offset, char[] buffer) {
        int tag = bytes[offset - 1];
        if (tag == UTF8) {
            String text = new String(bytes, offset + 2, reader.readUnsignedShort(offset), StandardCharsets.UTF_8);
            texts.add(text);
            TYPE_IN_DESCRIPTOR.matcher(text).results().forEach(type -> types.add(type.group(1)));
        } else if (tag == CLASS) {
            types.add(reader.readUTF8(offset, buffer));
        } else if (tag == FIELD || tag == METHOD || tag == INTERFACE_METHOD) {
            int nameAndType = reader.getItem(reader.readUnsignedShort(offset + 2));
            String member = reader.readUTF8(nameAndType, buffer) + ":" + reader.readUTF8(nameAndType + 2, buffer);
            references.add(new Reference(reader.readClass(offset, buffer), member, tag == INTERFACE_METHOD));
        }
    }

    /** Spring resolves these when it reads a configuration class, even if the class's conditions do not match. */
    private void addEnumConstantsOfAnnotations(ClassReader reader) {
        AnnotationVisitor values = new AnnotationVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public void visitEnum(String attribute, String type, String constant) {
                references.add(new Reference(Type.getType(type).getInternalName(), constant + ":" + type, false));
            }

            @Override
            public AnnotationVisitor visitArray(String attribute) {
                return this;
            }
        };
        MethodVisitor methods = new MethodVisitor(SpringAsmInfo.ASM_VERSION) {
            @Override
            public AnnotationVisitor visitAnnotation(String type, boolean visible) {
                return values;
            }
        };
        reader.accept(
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public AnnotationVisitor visitAnnotation(String type, boolean visible) {
                        return values;
                    }

                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String type, String generic, String[] exceptions) {
                        return methods;
                    }
                },
                ClassReader.SKIP_CODE);
    }

    private static Map<String, Integer> members(ClassReader reader) {
        Map<String, Integer> members = new HashMap<>();
        reader.accept(
                new ClassVisitor(SpringAsmInfo.ASM_VERSION) {
                    @Override
                    public FieldVisitor visitField(int access, String name, String type, String generic, Object value) {
                        members.put(name + ":" + type, access);
                        return null;
                    }

                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String type, String generic, String[] exceptions) {
                        members.put(name + ":" + type, access);
                        return null;
                    }
                },
                ClassReader.SKIP_CODE);
        return members;
    }
}
