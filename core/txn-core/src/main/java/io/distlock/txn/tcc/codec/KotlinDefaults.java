package io.distlock.txn.tcc.codec;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.bean.PropertyValueBuffer;

/** Applies the default values of a Kotlin data class to properties that a record lacks, because they were added later. Immutable. */
final class KotlinDefaults extends ValueInstantiator.Delegating {

    private static final long serialVersionUID = 1L;

    /** Reflection widens the byte to each numeric type. */
    private static final Map<Class<?>, Object> NOT_ZERO = Map.of(boolean.class, true, char.class, 'x');

    private final transient KotlinDataClass type;
    private final transient Constructor<?> constructor;

    KotlinDefaults(ValueInstantiator standard, KotlinDataClass type, Constructor<?> constructor) {
        super(standard);
        this.type = type;
        this.constructor = constructor;
    }

    @Override
    public ValueInstantiator createContextual(DeserializationContext context, BeanDescription.Supplier description) {
        return new KotlinDefaults(delegate().createContextual(context, description), type, constructor);
    }

    @Override
    public Object createFromObjectWith(
            DeserializationContext context, SettableBeanProperty[] properties, PropertyValueBuffer buffer) {
        int count = type.fields().size();
        if (properties.length != count || Arrays.stream(properties).allMatch(buffer::hasParameter)) {
            return super.createFromObjectWith(context, properties, buffer);
        }
        @Nullable Object[] arguments = new Object[constructor.getParameterCount()];
        int[] masks = new int[type.maskCount()];
        for (int i = 0; i < count; i++) {
            if (buffer.hasParameter(properties[i])) {
                arguments[i] = buffer.getParameter(context, properties[i]);
            } else {
                arguments[i] = Array.get(Array.newInstance(type.fields().get(i).getType(), 1), 0);
                masks[i / Integer.SIZE] |= 1 << (i % Integer.SIZE);
            }
        }
        for (int i = 0; i < masks.length; i++) {
            arguments[count + i] = masks[i];
        }
        try {
            Object value = constructor.newInstance(arguments);
            for (int i = 0; i < count; i++) {
                if (!buffer.hasParameter(properties[i]) && lacksDefault(i, arguments, value)) {
                    return super.createFromObjectWith(context, properties, buffer); // reports the missing value
                }
            }
            return value;
        } catch (ReflectiveOperationException e) {
            return context.handleInstantiationProblem(
                    constructor.getDeclaringClass(), null, Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    /** A missing primitive must not silently become zero. Only a parameter with a default ignores the argument that is passed for it. */
    private boolean lacksDefault(int index, @Nullable Object[] arguments, Object value)
            throws ReflectiveOperationException {
        Field field = type.fields().get(index);
        if (!field.getType().isPrimitive()) {
            return false;
        }
        field.setAccessible(true);
        if (!field.get(value).equals(arguments[index])) {
            return false;
        }
        @Nullable Object[] probe = arguments.clone();
        probe[index] = NOT_ZERO.getOrDefault(field.getType(), (byte) 1);
        try {
            return !field.get(constructor.newInstance(probe)).equals(arguments[index]);
        } catch (InvocationTargetException rejected) {
            return true;
        }
    }
}
