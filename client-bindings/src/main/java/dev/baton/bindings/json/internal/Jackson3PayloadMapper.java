package dev.baton.bindings.json.internal;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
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

/** Jackson 3. It is made to refuse an object without properties, as Jackson 2 does by default. */
public final class Jackson3PayloadMapper implements PayloadMapper {
    private final ObjectMapper mapper;
    private final ObjectWriter writer;
    private final EmptyObjectCheck check = new EmptyObjectCheck(this);

    public Jackson3PayloadMapper(ObjectMapper mapper, ObjectWriter writer) {
        this.mapper = mapper;
        this.writer = writer.with(SerializationFeature.FAIL_ON_EMPTY_BEANS);
    }

    public static PayloadMapper of(Object bean) {
        ObjectMapper mapper = (ObjectMapper) bean;
        return new Jackson3PayloadMapper(mapper, mapper.writer());
    }

    @Override
    public byte[] write(Object payload) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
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
        return out.toByteArray();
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
                if (property.couldDeserialize() || !EmptyObjectCheck.isBoolean(property.getRawPrimaryType())) {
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
