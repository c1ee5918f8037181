import java.time.Duration;
import java.time.Instant;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyValue;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.JoinWindows;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.kstream.KTable;

/**
 * Joins orders (order -> "customer amount") with payments (order -> payment) within ten minutes. Sums up the paid orders by customer, and,
 * joined with the table of customers (customer -> region), by region and minute.
 * Arguments: address, folder of the state stores, guarantee, group protocol. Prints "processed 20" after every 20 orders.
 */
public final class Shop {
    private static final Duration GRACE = Duration.ofHours(24);
    private static final int ORDERS_PER_PAUSE = 20;
    private static final int PAUSE_MS = 5;

    public static void main(String[] args) {
        Properties config = new Properties();
        config.put(StreamsConfig.APPLICATION_ID_CONFIG, "shop");
        config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, args[0]);
        config.put(StreamsConfig.STATE_DIR_CONFIG, args[1]);
        config.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, args[2]);
        config.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 100);
        config.put(StreamsConfig.NUM_STREAM_THREADS_CONFIG, 2);
        config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 1 << 20);
        config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        config.put(StreamsConfig.consumerPrefix("auto.offset.reset"), "earliest");
        config.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, args[3]);
        // The broker has these configs for a streams group.
        if (args[3].equals("classic")) {
            config.put(StreamsConfig.consumerPrefix("session.timeout.ms"), 6000);
            config.put(StreamsConfig.consumerPrefix("heartbeat.interval.ms"), 500);
        }
        config.put(StreamsConfig.consumerPrefix("max.poll.records"), 200);
        config.put(StreamsConfig.producerPrefix("transaction.timeout.ms"), 10_000);
        config.put("reconnect.backoff.max.ms", 200);
        KafkaStreams streams = new KafkaStreams(topology(), config);
        streams.setUncaughtExceptionHandler(thrown -> {
            System.out.println("replacing a thread after " + thrown);
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        Runtime.getRuntime().addShutdownHook(new Thread(() -> streams.close(Duration.ofSeconds(15))));
        streams.start();
    }

    private static org.apache.kafka.streams.Topology topology() {
        StreamsBuilder builder = new StreamsBuilder();
        AtomicInteger processed = new AtomicInteger();
        KTable<String, String> customers = builder.table("customers", Materialized.as("customers"));
        KStream<String, String> payments = builder.stream("payments");
        KStream<String, String> orders = builder.<String, String>stream("orders").peek((order, value) -> pauseAfter(processed.incrementAndGet()));
        KStream<String, String> paid = orders.join(payments, (order, payment) -> order + " " + payment,
            JoinWindows.ofTimeDifferenceAndGrace(Duration.ofMinutes(10), GRACE));
        paid.to("paid");
        KStream<String, String> byCustomer = paid.map((order, value) -> KeyValue.pair(value.split(" ")[0], value.split(" ")[1]));
        byCustomer.groupByKey(Grouped.as("by-customer"))
            .aggregate(() -> "0 0", (customer, amount, sums) -> add(sums, amount), Materialized.as("balances"))
            .toStream().to("balances");
        byCustomer.repartition().join(customers, (amount, region) -> region + " " + amount)
            .map((customer, value) -> KeyValue.pair(value.split(" ")[0], value.split(" ")[1]))
            .groupByKey(Grouped.as("by-region"))
            .windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofMinutes(1), GRACE))
            .aggregate(() -> "0 0", (region, amount, sums) -> add(sums, amount), Materialized.as("turnover"))
            .toStream((window, sums) -> window.key() + "@" + Instant.ofEpochMilli(window.window().start())).to("turnover");
        return builder.build();
    }

    /** Sums are "count total". */
    private static String add(String sums, String amount) {
        String[] countAndTotal = sums.split(" ");
        return (Long.parseLong(countAndTotal[0]) + 1) + " " + (Long.parseLong(countAndTotal[1]) + Long.parseLong(amount));
    }

    /** Slows the application down, so that it can be killed before all orders are processed. */
    private static void pauseAfter(int processed) {
        if (processed % ORDERS_PER_PAUSE != 0) return;
        System.out.println("processed " + ORDERS_PER_PAUSE);
        try {
            Thread.sleep(PAUSE_MS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private Shop() {}
}
