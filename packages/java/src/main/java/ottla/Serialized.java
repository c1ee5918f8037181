package ottla;

import java.util.function.BiConsumer;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;

/** A key or value with its serializer. The other classes work without kafka-clients. */
record Serialized<T>(T content, Serializer<? super T> serializer) {
    /** The serializer can add headers, as Spring's JsonSerializer does. */
    byte[] bytes(String topic, BiConsumer<String, byte[]> addHeader) {
        Headers headers = new RecordHeaders();
        byte[] bytes = serializer.serialize(topic, headers, content);
        headers.forEach(header -> addHeader.accept(header.key(), header.value()));
        return bytes;
    }

    static <T> T read(ReceivedRecord record, byte[] bytes, Deserializer<T> deserializer) {
        Headers headers = new RecordHeaders();
        record.headerList().forEach(header -> headers.add(header.key(), header.valueBytes()));
        return bytes == null ? null : deserializer.deserialize(record.topic(), headers, bytes);
    }
}
