package dev.baton.bindings.json.internal;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.JsonGeneratorDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.ToEmptyObjectSerializer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Jackson 2. It refuses an object without properties unless the application has decided otherwise. */
public final class Jackson2PayloadMapper implements PayloadMapper {
    private final ObjectMapper mapper;
    private final ObjectWriter writer;
    private final EmptyObjectCheck check = new EmptyObjectCheck(this);

    public Jackson2PayloadMapper(ObjectMapper mapper, ObjectWriter writer) {
        this.mapper = mapper;
        this.writer = writer;
    }

    public static PayloadMapper of(Object bean) {
        ObjectMapper mapper = (ObjectMapper) bean;
        return new Jackson2PayloadMapper(mapper, mapper.writer());
    }

    @Override
    public byte[] write(Object payload) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        JsonGenerator target = writer.createGenerator(out);
        try (JsonGenerator generator = new JsonGeneratorDelegate(target, /* delegateCopyMethods= */ false) {
            @Override
            public void writeEndObject() throws IOException {
                check.verify(target.currentValue(), target.getOutputContext().getCurrentName());
                super.writeEndObject();
            }
        }) {
            writer.writeValue(generator, payload);
        }
        return out.toByteArray();
    }

    @Override
    public @Nullable Object read(byte[] item, Type type) throws IOException {
        return mapper.readValue(item, mapper.constructType(type));
    }

    @Override
    public @Nullable Set<String> onlyReadOnlyBooleans(Class<?> type) throws IOException {
        Object serializer = mapper.getSerializerProviderInstance().findValueSerializer(type);
        if (!(serializer instanceof BeanSerializerBase || serializer instanceof ToEmptyObjectSerializer)) {
            return null;
        }
        BeanDescription bean = mapper.getSerializationConfig().introspect(mapper.constructType(type));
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
    public @Nullable String typeIdName(Class<?> type) throws IOException {
        var ids = mapper.getSerializerProviderInstance().findTypeSerializer(mapper.constructType(type));
        return ids == null ? null : ids.getPropertyName();
    }

    @Override
    public boolean lacksCreator(Type type) throws IOException {
        Object deserializer = ((DefaultDeserializationContext) mapper.getDeserializationContext())
                .createDummyInstance(mapper.getDeserializationConfig())
                .findRootValueDeserializer(mapper.constructType(type));
        if (deserializer instanceof BeanDeserializerBase bean) {
            var creators = bean.getValueInstantiator();
            return !(creators.canInstantiate()
                    || creators.canCreateFromBigDecimal()
                    || creators.canCreateFromBigInteger());
        }
        return deserializer instanceof AbstractDeserializer;
    }
}
