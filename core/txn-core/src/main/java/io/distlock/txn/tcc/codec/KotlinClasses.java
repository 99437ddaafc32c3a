package io.distlock.txn.tcc.codec;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedConstructor;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;

/**
 * Lets Jackson read Kotlin data classes and value classes. Jackson's Kotlin module is not used: it renames properties such as
 * {@code isGift}, so the format of a record would depend on the class path of the instance that wrote it. Classes with their own
 * {@code @JsonCreator} or {@code @JsonValue} are left alone. Thread-safe.
 */
final class KotlinClasses extends NopAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    private static final ClassValue<Optional<KotlinDataClass>> DATA_CLASSES = new ClassValue<>() {
        @Override
        protected Optional<KotlinDataClass> computeValue(Class<?> type) {
            return isPlainKotlin(type) ? KotlinDataClass.of(type) : Optional.empty();
        }
    };

    private KotlinClasses() {}

    static JacksonModule module() {
        return new SimpleModule(KotlinClasses.class.getName()) {
            private static final long serialVersionUID = 1L;

            @Override
            public void setupModule(SetupContext context) {
                context.insertAnnotationIntrospector(new KotlinClasses());
                context.addValueInstantiators(new Instantiators());
            }
        };
    }

    @Override
    public JsonCreator.@Nullable Mode findCreatorAnnotation(MapperConfig<?> config, Annotated annotated) {
        return annotated instanceof AnnotatedConstructor constructor
                        && DATA_CLASSES
                                .get(constructor.getDeclaringClass())
                                .filter(type ->
                                        !type.isBean() && type.constructor().equals(constructor.getAnnotated()))
                                .isPresent()
                ? JsonCreator.Mode.PROPERTIES
                : null;
    }

    @Override
    public @Nullable String findImplicitPropertyName(MapperConfig<?> config, AnnotatedMember member) {
        KotlinDataClass type = DATA_CLASSES.get(member.getDeclaringClass()).orElse(null);
        if (type == null) {
            return null;
        }
        if (member instanceof AnnotatedParameter parameter) {
            return type.constructor().equals(parameter.getMember())
                    ? type.nameOf(type.fields().get(parameter.getIndex()))
                    : null;
        }
        for (Field field : type.fields()) {
            if (field.equals(member.getMember())
                    || type.irregularGetter(field)
                            .filter(member.getMember()::equals)
                            .isPresent()) {
                return type.nameOf(field);
            }
        }
        return null;
    }

    @Override
    public @Nullable Object findSerializer(MapperConfig<?> config, Annotated annotated) {
        return valueClassMethod(annotated, "unbox-impl").map(Unboxing::new).orElse(null);
    }

    @Override
    public @Nullable Object findDeserializer(MapperConfig<?> config, Annotated annotated) {
        return valueClassMethod(annotated, "box-impl").map(Boxing::new).orElse(null);
    }

    private static Optional<Method> valueClassMethod(Annotated annotated, String name) {
        if (!(annotated instanceof AnnotatedClass)
                || !isPlainKotlin(annotated.getRawType())
                || annotated.hasAnnotation(JsonSerialize.class)
                || annotated.hasAnnotation(JsonDeserialize.class)) {
            return Optional.empty();
        }
        return Stream.of(annotated.getRawType().getDeclaredMethods())
                .filter(method -> method.getName().equals(name) && method.trySetAccessible())
                .findFirst();
    }

    private static boolean isPlainKotlin(Class<?> type) {
        return Stream.of(type.getDeclaredAnnotations())
                        .anyMatch(annotation ->
                                annotation.annotationType().getName().equals("kotlin.Metadata"))
                && Stream.<AnnotatedElement[]>of(
                                type.getDeclaredConstructors(),
                                type.getMethods(),
                                type.getDeclaredMethods(),
                                type.getDeclaredFields())
                        .flatMap(Stream::of)
                        .noneMatch(member -> member.isAnnotationPresent(JsonCreator.class)
                                || member.isAnnotationPresent(JsonValue.class));
    }

    private static @Nullable Object invoke(Method method, @Nullable Object target, @Nullable Object... arguments) {
        try {
            return method.invoke(target, arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "Cannot convert " + method.getDeclaringClass().getName(),
                    Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private static final class Instantiators extends ValueInstantiators.Base {

        @Override
        public ValueInstantiator modifyValueInstantiator(
                DeserializationConfig config, BeanDescription.Supplier description, ValueInstantiator standard) {
            return DATA_CLASSES
                    .get(description.getBeanClass())
                    .flatMap(type -> type.constructorWithDefaults()
                            .filter(constructor -> constructor.trySetAccessible())
                            .<ValueInstantiator>map(constructor -> new KotlinDefaults(standard, type, constructor)))
                    .orElse(standard);
        }
    }

    /** Writes a boxed value class, such as a list element, like an unboxed one. */
    private static final class Unboxing extends ValueSerializer<Object> {

        private final Method unbox;

        Unboxing(Method unbox) {
            this.unbox = unbox;
        }

        @Override
        public void serialize(Object value, JsonGenerator json, SerializationContext context) {
            context.writeValue(json, invoke(unbox, value));
        }
    }

    private static final class Boxing extends ValueDeserializer<Object> {

        private final Method box;

        Boxing(Method box) {
            this.box = box;
        }

        @Override
        public @Nullable Object deserialize(JsonParser json, DeserializationContext context) {
            Object value = context.readValue(json, context.constructType(box.getGenericParameterTypes()[0]));
            return invoke(box, null, value);
        }
    }
}
