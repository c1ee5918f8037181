package ottla;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(OttlaExtension.class)
class ValuesTest {
    private record Order(Object item) {}

    private record Nothing() {}

    /** A value, one that differs in a single place, and the JSON of the first. */
    private record Sample(Object value, Object changed, String json) {}

    private static Sample sample(Random random, int depth) {
        long number = random.nextLong();
        double real = random.nextBoolean() ? 1.0 : random.nextDouble() * 1e30;
        UUID uuid = new UUID(number, 1);
        Instant time = Instant.ofEpochSecond(1_800_000_000, random.nextInt(999_999_999));
        BigInteger huge = BigInteger.valueOf(number).shiftLeft(70);
        List<Sample> choices = List.of(
                new Sample(number, number - 1, "" + number),
                new Sample(real, real * 2, "" + real),
                new Sample(0.1f, 0.2f, "0.1"),
                new Sample(huge, huge.add(BigInteger.ONE), "" + huge),
                new Sample(new BigDecimal("0.100000000000000000010"), 0.1, "0.100000000000000000010"),
                new Sample(true, 1, "true"),
                new Sample("</ö😀>", "</ö>", "\"</ö😀>\""),
                new Sample(List.of("\"\\\n\0"), List.of("\"\\\n"), "[\"\\\"\\\\\\n\\u0000\"]"),
                new Sample(DayOfWeek.MONDAY, DayOfWeek.SUNDAY, "\"MONDAY\""),
                new Sample(uuid, new UUID(number, 2), "\"" + uuid + "\""),
                new Sample(time, time.plusNanos(1), "\"" + time + "\""),
                new Sample(LocalDate.of(2026, 1, 31), LocalDate.of(2026, 2, 1), "\"2026-01-31\""));
        if (depth < 3 && random.nextInt(5) > 1) {
            Sample inner = sample(random, depth + 1);
            Object one = inner.value();
            Object other = inner.changed();
            choices = List.of(
                    new Sample(List.of(one), Set.of(other), "[" + inner.json() + "]"),
                    new Sample(new Object[] {one}, List.of(one, one), "[" + inner.json() + "]"),
                    new Sample(new Order(Optional.of(one)), new Order(other), "{\"item\":" + inner.json() + "}"),
                    new Sample(new TreeMap<>(Map.of("10", one, "9", 0)), Map.of(10, other),
                            "{\"10\":" + inner.json() + ",\"9\":0}"));
        }
        return choices.get(random.nextInt(choices.size()));
    }

    @Test
    void aValueMatchesItselfAndNoChangedOne(Ottla ottla) {
        long seed = Long.parseLong(System.getenv().getOrDefault("OTTLA_SEED", "1"));
        Random random = new Random(seed);
        for (int offset = 0; offset < 150; offset++) {
            Sample sample = sample(random, 0);
            String about = "seed " + seed + ": " + sample;
            ottla.produce("values", TestRecord.of(sample.value()));
            List<ReceivedRecord> found = ottla.records("values", TestRecord.of(sample.value()).offset(offset));
            // Text is stored without quotes.
            String stored = sample.json().replaceAll("^\"|\"$", "");
            assertEquals(List.of(stored), found.stream().map(ReceivedRecord::value).toList(), about);
            assertEquals(List.of(), ottla.records("values", TestRecord.of(sample.changed()).offset(offset)), about);
        }
    }

    @Test
    void aValueThatWouldLoseSomethingIsRefused(Ottla ottla) {
        List<Object> loop = new ArrayList<>();
        loop.add(loop);
        for (Object value : List.of(new Object(), new Order(new Object()), new Nothing(), Double.NaN, "\ud800", loop,
                Map.of(1, "a", "1", "b"), Map.of(List.of(1), 2), TestRecord.any())) {
            assertThrows(IllegalArgumentException.class, () -> ottla.produce("values", TestRecord.of(value)));
            assertThrows(IllegalArgumentException.class, () -> ottla.records("values", TestRecord.of(value)));
        }
    }

    @Test
    void serializersMakeTheBytesOfRecordsAndMatches(Ottla ottla) {
        TestRecord order = TestRecord.of(new Order(1), (topic, it) -> (topic + it.item()).getBytes());
        ottla.produce("orders", order.key(7), order.key(7, new IntegerSerializer()));
        ReceivedRecord found = ottla.waitForRecords("orders", order.key(7, new IntegerSerializer())).get(0);
        assertArrayEquals(new byte[] {0, 0, 0, 7}, found.keyBytes());
        assertEquals(List.of(7, "orders1"), List.of(found.key(new IntegerDeserializer()), found.value()));
    }

    @Test
    void twoReadsOfARecordAreEqual(Ottla ottla) {
        TestRecord order = TestRecord.of("tea").key(7).header("a", "b");
        ottla.produce("orders", order, order);
        List<ReceivedRecord> records = ottla.records("orders");
        assertEquals(Set.copyOf(records), Set.copyOf(ottla.records("orders", TestRecord.of(records.get(0)))));
        assertNotEquals(records.get(0), records.get(1));
    }
}
