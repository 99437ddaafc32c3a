package io.distlock.txn.tcc.codec;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.distlock.digest.Sha256;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DefaultTyping;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.BasicPolymorphicTypeValidator;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.jsontype.impl.DefaultTypeResolverBuilder;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.impl.FailingSerializer;

/**
 * Hashes the data of a value, with the same result in every process. The order of fields, maps and sets does not count, nor do fields that
 * are null or the scale of a decimal. Getters are ignored, because they can compute another value each time. The digests are stored. Thread-safe.
 */
public final class Digest {

    private static final Digest EXACT = new Digest(false, false);
    private static final Digest WITHOUT_DEFAULTS = new Digest(true, false);
    private static final Digest CONTENT = new Digest(false, true);
    private static final Digest CONTENT_WITHOUT_DEFAULTS = new Digest(true, true);

    static {
        // Jackson reports a cycle while the stack is still full. If that first initialized this class, the
        // initializer would overflow too, and every later Jackson exception in the JVM would be a NoClassDefFoundError.
        Objects.requireNonNull(TokenStreamLocation.NA);
    }

    private final JsonMapper mapper;

    private Digest(boolean omitsDefaults, boolean readsContent) {
        JsonMapper.Builder builder = JsonMapper.builder()
                .changeDefaultVisibility(visible -> visible.withFieldVisibility(Visibility.ANY)
                        .withGetterVisibility(Visibility.NONE)
                        .withIsGetterVisibility(Visibility.NONE))
                .changeDefaultPropertyInclusion(any -> JsonInclude.Value.construct(Include.NON_NULL, Include.ALWAYS))
                .annotationIntrospector(
                        omitsDefaults ? new WithoutDefaults(readsContent) : new WithoutPresentation(readsContent))
                .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .addModule(new SimpleModule().addSerializer(Set.class, new SortedElements()));
        this.mapper = (omitsDefaults ? builder.setDefaultTyping(new SubtypeNames()) : builder).build();
    }

    /**
     * Returns the SHA-256 hash in hexadecimal.
     *
     * @param subject describes the value in the exception
     * @throws IllegalArgumentException if the value cannot be written as JSON
     */
    public static String of(String subject, Object value) {
        return EXACT.hash(subject, value);
    }

    /**
     * As {@link #of}, but fields do not count if they are empty, or primitives that are zero or false. A field of an abstract type counts with
     * the name of its class. Both hashes are the same for a value that has neither.
     */
    public static String withoutDefaults(String subject, Object value) {
        return WITHOUT_DEFAULTS.hash(subject, value);
    }

    /** As {@link #of}, but values of Avro and Protocol Buffers count by their content. Both hashes are the same without such values. */
    public static String ofContent(String subject, Object value) {
        return CONTENT.hash(subject, value);
    }

    /** Combines {@link #ofContent} and {@link #withoutDefaults}. */
    public static String ofContentWithoutDefaults(String subject, Object value) {
        return CONTENT_WITHOUT_DEFAULTS.hash(subject, value);
    }

    private String hash(String subject, Object value) {
        try {
            MessageDigest digest = Sha256.newDigest();
            CanonicalJson.write(
                    mapper.valueToTree(value),
                    text -> digest.update(ArgumentCodec.escapeHalves(text).getBytes(StandardCharsets.UTF_8)));
            return HexFormat.of().formatHex(digest.digest());
        } catch (JacksonException | StackOverflowError e) {
            // The cause would quote values.
            throw new IllegalArgumentException(
                    "%s cannot be written as JSON (%s). Pass plain data without cycles, or make a field transient. The attribute 'compare' can leave out an argument"
                            .formatted(subject, e.getClass().getSimpleName()));
        }
    }

    private static String canonical(JsonNode node) {
        StringBuilder text = new StringBuilder();
        CanonicalJson.write(node, text::append);
        return text.toString();
    }

    /** Ignores the annotations that hide, mask or shorten a field in responses. Those that break cycles still apply. */
    private static class WithoutPresentation extends JacksonAnnotationIntrospector {

        private static final long serialVersionUID = 1L;

        private final boolean readsContent;

        WithoutPresentation(boolean readsContent) {
            this.readsContent = readsContent;
        }

        @Override
        public JsonProperty.@Nullable Access findPropertyAccess(MapperConfig<?> config, Annotated member) {
            return null;
        }

        @Override
        public @Nullable Object findSerializer(MapperConfig<?> config, Annotated annotated) {
            if (!(annotated instanceof AnnotatedClass)) {
                return null;
            }
            Optional<GeneratedValue> generated = GeneratedValue.of(annotated.getRawType());
            if (readsContent && generated.isPresent()) {
                return new Content(generated.get());
            }
            if (annotated.getName().equals("com.google.protobuf.Descriptors$Descriptor")) {
                return new FailingSerializer("cyclic"); // saves each call with a Protobuf map a stack overflow
            }
            return Stream.of(annotated.getRawType().getInterfaces())
                    .filter(type -> type.getName().equals("org.hibernate.proxy.HibernateProxy"))
                    .<Object>map(EntityReference::new)
                    .findFirst()
                    .orElse(super.findSerializer(config, annotated));
        }

        @Override
        public @Nullable Object findContentSerializer(MapperConfig<?> config, Annotated annotated) {
            return null;
        }

        @Override
        public @Nullable Object findSerializationConverter(MapperConfig<?> config, Annotated annotated) {
            return annotated instanceof AnnotatedClass ? super.findSerializationConverter(config, annotated) : null;
        }

        @Override
        public @Nullable Object findSerializationContentConverter(MapperConfig<?> config, AnnotatedMember member) {
            return null;
        }

        @Override
        public JsonFormat.@Nullable Value findFormat(MapperConfig<?> config, Annotated annotated) {
            return null;
        }

        @Override
        public @Nullable Object findFilterId(MapperConfig<?> config, Annotated annotated) {
            return null;
        }
    }

    private static final class WithoutDefaults extends WithoutPresentation {

        private static final long serialVersionUID = 1L;

        WithoutDefaults(boolean readsContent) {
            super(readsContent);
        }

        @Override
        public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated annotated) {
            JsonInclude.Value own = super.findPropertyInclusion(config, annotated);
            boolean classDecides = annotated instanceof AnnotatedMember member
                    && Stream.<Class<?>>iterate(member.getDeclaringClass(), Objects::nonNull, Class::getSuperclass)
                            .anyMatch(
                                    type -> hasOwnRule(JsonInclude.Value.from(type.getAnnotation(JsonInclude.class))));
            if (hasOwnRule(own) || classDecides) {
                return own;
            }
            if (annotated instanceof AnnotatedClass) {
                return JsonInclude.Value.empty();
            }
            return JsonInclude.Value.construct(
                    annotated.getRawType().isPrimitive() ? Include.NON_DEFAULT : Include.NON_EMPTY, Include.ALWAYS);
        }

        /** A filter can keep a lazy collection from being loaded, and a class can have other defaults than zero and false. */
        private static boolean hasOwnRule(JsonInclude.Value inclusion) {
            return inclusion.getValueInclusion() == Include.CUSTOM
                    || inclusion.getValueInclusion() == Include.NON_DEFAULT;
        }
    }

    /** Commands such as a deposit and a withdrawal can have the same fields. */
    private static final class SubtypeNames extends DefaultTypeResolverBuilder {

        private static final long serialVersionUID = 1L;

        SubtypeNames() {
            super(
                    BasicPolymorphicTypeValidator.builder().build(),
                    DefaultTyping.NON_FINAL,
                    JsonTypeInfo.As.WRAPPER_ARRAY,
                    JsonTypeInfo.Id.SIMPLE_NAME,
                    null);
        }

        @Override
        public boolean useForType(JavaType type) {
            return type.isAbstract()
                    && !type.isContainerType()
                    && !type.isEnumType()
                    && !type.isPrimitive()
                    && Stream.of("java.", "tools.jackson.", "com.fasterxml.")
                            .noneMatch(type.getRawClass().getName()::startsWith);
        }
    }

    /** The fields of a Hibernate proxy are empty, so its ID stands for it. */
    private static final class EntityReference extends ValueSerializer<Object> {

        private final Class<?> proxyType;

        EntityReference(Class<?> proxyType) {
            this.proxyType = proxyType;
        }

        @Override
        public void serialize(Object proxy, JsonGenerator json, SerializationContext context) {
            try {
                Method initializer = proxyType.getMethod("getHibernateLazyInitializer");
                context.writeValue(
                        json,
                        initializer.getReturnType().getMethod("getIdentifier").invoke(initializer.invoke(proxy)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("The ID of an entity cannot be read", e);
            }
        }
    }

    private static final class Content extends ValueSerializer<Object> {

        private final GeneratedValue kind;

        Content(GeneratedValue kind) {
            this.kind = kind;
        }

        @Override
        public boolean isEmpty(SerializationContext context, Object value) {
            return kind == GeneratedValue.AVRO_TEXT && kind.contentOf(value).equals("");
        }

        @Override
        public void serialize(Object value, JsonGenerator json, SerializationContext context) {
            context.writeValue(json, kind.contentOf(value));
        }

        @Override
        public void serializeWithType(
                Object value, JsonGenerator json, SerializationContext context, TypeSerializer type) {
            serialize(value, json, context);
        }
    }

    private final class SortedElements extends ValueSerializer<Object> {

        @Override
        public boolean isEmpty(SerializationContext context, Object set) {
            return ((Set<?>) set).isEmpty();
        }

        @Override
        public void serialize(Object set, JsonGenerator json, SerializationContext context) {
            json.writeString(((Set<?>) set)
                    .stream()
                            .map(element -> canonical(mapper.valueToTree(element)))
                            .sorted()
                            .collect(Collectors.joining(",")));
        }
    }
}
