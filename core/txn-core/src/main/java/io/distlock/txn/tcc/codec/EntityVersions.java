package io.distlock.txn.tcc.codec;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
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

    private static boolean isVersion(Annotated member) {
        return member.annotations()
                .anyMatch(one -> ANNOTATIONS.contains(one.annotationType().getName()));
    }
}
