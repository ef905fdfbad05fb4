package dev.baton.spring.queue;

import java.io.OutputStream;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.util.JsonGeneratorDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.std.ToEmptyObjectSerializer;

/**
 * Jackson 3.
 *
 * @param writer refuses an object without properties, as Jackson 2 does by default
 */
record Jackson3PayloadMapper(ObjectMapper mapper, ObjectWriter writer) implements PayloadMapper {
    static PayloadMapper of(Object bean) {
        ObjectMapper mapper = (ObjectMapper) bean;
        return new Jackson3PayloadMapper(mapper, mapper.writer(SerializationFeature.FAIL_ON_EMPTY_BEANS));
    }

    @Override
    public void write(Object payload, OutputStream out, EmptyObjectCheck check) {
        JsonGenerator target = writer.createGenerator(out);
        try (JsonGenerator generator = new JsonGeneratorDelegate(target, /* delegateCopyMethods= */ false) {
            @Override
            public JsonGenerator writeEndObject() {
                check.verify(target.currentValue(), target.streamWriteContext().currentName());
                return super.writeEndObject();
            }
        }) {
            writer.writeValue(generator, payload);
        }
    }

    @Override
    public @Nullable Object read(byte[] item, Type type) {
        return mapper.readValue(item, mapper.constructType(type));
    }

    @Override
    public @Nullable Set<String> onlyReadOnlyBooleans(Class<?> type) {
        var context = mapper._serializationContext();
        Object serializer = context.findValueSerializer(type);
        if (!(serializer instanceof BeanSerializerBase || serializer instanceof ToEmptyObjectSerializer)) {
            return null;
        }
        BeanDescription bean = context.introspectBeanDescription(mapper.constructType(type));
        Set<String> names = new HashSet<>();
        for (BeanPropertyDefinition property : bean.findProperties()) {
            if (property.couldSerialize()) {
                if (property.couldDeserialize()
                        || !ClassUtils.isAssignable(Boolean.class, property.getRawPrimaryType())) {
                    return null;
                }
                names.add(property.getName());
            }
        }
        return bean.findAnyGetter() == null ? names : null;
    }

    @Override
    public @Nullable String typeIdName(Class<?> type) {
        var ids = mapper._serializationContext().findTypeSerializer(mapper.constructType(type));
        return ids == null ? null : ids.getPropertyName();
    }

    @Override
    public boolean lacksCreator(Type type) {
        Object deserializer = mapper._deserializationContext().findRootValueDeserializer(mapper.constructType(type));
        if (deserializer instanceof BeanDeserializerBase bean) {
            var creators = bean.getValueInstantiator();
            return !(creators.canInstantiate()
                    || creators.canCreateFromBigDecimal()
                    || creators.canCreateFromBigInteger());
        }
        return deserializer instanceof AbstractDeserializer;
    }
}
