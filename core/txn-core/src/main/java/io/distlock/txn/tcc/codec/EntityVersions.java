package io.distlock.txn.tcc.codec;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/** Stores the version of an entity even if responses hide it, because Spring Data takes an entity without one for new. Immutable. */
final class EntityVersions extends JacksonAnnotationIntrospector {

    private static final long serialVersionUID = 1L;

    private static final Set<String> ANNOTATIONS =
            Set.of("jakarta.persistence.Version", "org.springframework.data.annotation.Version");

    @Override
    public boolean hasIgnoreMarker(MapperConfig<?> config, AnnotatedMember member) {
        return !isVersion(member) && super.hasIgnoreMarker(config, member);
    }

    @Override
    public JsonProperty.@Nullable Access findPropertyAccess(MapperConfig<?> config, Annotated member) {
        return isVersion(member) ? null : super.findPropertyAccess(config, member);
    }

    /** An explicit name makes a private member visible, and keeps the property if only its getter is ignored. */
    @Override
    public @Nullable PropertyName findNameForSerialization(MapperConfig<?> config, Annotated member) {
        PropertyName name = super.findNameForSerialization(config, member);
        return name == null && isVersion(member) ? PropertyName.USE_DEFAULT : name;
    }

    @Override
    public @Nullable PropertyName findNameForDeserialization(MapperConfig<?> config, Annotated member) {
        PropertyName name = super.findNameForDeserialization(config, member);
        return name == null && isVersion(member) ? PropertyName.USE_DEFAULT : name;
    }

    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
        JsonIgnoreProperties.Value ignoral = super.findPropertyIgnoralByName(config, annotated);
        if (!(annotated instanceof AnnotatedClass type) || ignoral.getIgnored().isEmpty()) {
            return ignoral;
        }
        Set<String> names = new HashSet<>(ignoral.getIgnored());
        type.fields().forEach(field -> {
            if (isVersion(field)) {
                names.remove(field.getName());
            }
        });
        return ignoral.withIgnored(names);
    }

    static boolean isVersion(Field field) {
        return includesVersion(Stream.of(field.getAnnotations()));
    }

    private static boolean isVersion(Annotated member) {
        return includesVersion(member.annotations());
    }

    private static boolean includesVersion(Stream<Annotation> annotations) {
        return annotations.anyMatch(
                one -> ANNOTATIONS.contains(one.annotationType().getName()));
    }
}
