import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.kstream.*;
import org.apache.kafka.streams.state.Stores;

/**
 * The applications of a migration. `before SOURCE REPLICAS RELEASE STOP_FILE` fills the source and writes until the file exists.
 * `after SOURCE OTTLA` compares both clusters and goes on at Ottla. It prints a line for each check.
 */
public class Migration {
  static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
  static final int WORDS = 300;
  static final int KEYS = 10;
  static final long HOUR_AGO = System.currentTimeMillis() - 3_600_000;

  interface Work {
    void run() throws Exception;
  }

  public static void main(String[] args) throws Exception {
    try {
      if (args[0].equals("before")) before(args[1], Short.parseShort(args[2]), args[3].equals("2.8"), Path.of(args[4]));
      else after(args[1], args[2]);
    } catch (Throwable error) {
      error.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  static void before(String source, short replicas, boolean isOld, Path stop) throws Exception {
    Admin admin = Admin.create(Map.of("bootstrap.servers", source));
    // Apache Kafka 2.8 has no tiered storage, but can store the format of 0.10.
    Map<String, String> special = isOld
        ? Map.of("message.format.version", "0.10.2")
        : Map.of("remote.storage.enable", "true", "local.retention.ms", "1", "segment.ms", "100");
    Topics.create(admin,
        new NewTopic("codecs", 3, replicas),
        new NewTopic("payments", 1, replicas),
        new NewTopic("words", 2, replicas),
        new NewTopic("counts", 1, replicas),
        new NewTopic("orders", 1, replicas),
        new NewTopic("segments", 1, replicas).configs(Map.of("segment.ms", "150000")),
        new NewTopic("special", 1, replicas).configs(special),
        new NewTopic("table", 1, replicas).configs(Map.of("cleanup.policy", "compact", "segment.ms", "500", "min.cleanable.dirty.ratio", "0.01")));
    List<KafkaProducer<String, String>> producers = new ArrayList<>();
    for (String codec : CODECS) producers.add(producer(source, Map.of("compression.type", codec)));
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) write(producers.get(round % CODECS.size()), random, 30);
    for (String codec : CODECS.subList(0, 4))
      try (var producer = producer(source, Map.of("compression.type", codec, "enable.idempotence", false))) {
        for (int i = 0; i < 50; i++) producer.send(new ProducerRecord<>("special", codec + i));
      }
    writeMinutes(producers.get(0), 0, 9);
    admin.deleteRecords(Map.of(
        new TopicPartition("codecs", 0), RecordsToDelete.beforeOffset(5),
        new TopicPartition("segments", 0), RecordsToDelete.beforeOffset(1))).all().get();
    var first = transactional(source, "first");
    var second = transactional(source, "second");
    var open = transactional(source, "open");
    for (int round = 0; round < 6; round++) {
      begin(first, isOld ? "payments" : "special", "round" + round);
      end(first, round % 2 == 0);
      Thread.sleep(150);
    }
    // These two end after the last stable offset.
    begin(first, "payments", "committed");
    begin(second, "payments", "aborted");
    begin(open, "payments", "open");
    end(first, true);
    end(second, false);

    try (var consumer = consumer(source, Map.of("group.id", "readers", "max.poll.records", 100))) {
      consumer.subscribe(List.of("codecs"));
      for (int read = 0; read < 3000; ) read += consumer.poll(Duration.ofMillis(100)).count();
      consumer.commitSync();
    }
    count(source, 1);
    var remote = new TopicPartition("special", 0);
    while (!isOld && admin.listOffsets(Map.of(remote, OffsetSpec.earliestLocal())).all().get().get(remote).offset() < 204) Thread.sleep(200);
    var table = List.of(new TopicPartition("table", 0));
    for (int round = 0; read(source, table, "read_committed").size() > 1000; round++) write(producers.get(round % CODECS.size()), random, 1);

    System.out.println("writing");
    for (int round = 0; !Files.exists(stop); round++) {
      write(producers.get(round % CODECS.size()), random, 3);
      begin(first, "payments", "load" + round);
      end(first, round % 3 != 0);
      Thread.sleep(100);
    }
    end(open, true);
    writeMinutes(producers.get(0), 9, 11);
  }

  /** Writes a record for each minute, so that the source has many small segments. */
  static void writeMinutes(KafkaProducer<String, String> producer, int from, int to) throws Exception {
    for (int minute = from; minute < to; minute++)
      producer.send(new ProducerRecord<>("segments", 0, HOUR_AGO + minute * 60_000L, "key", "minute" + minute)).get();
  }

  static void write(KafkaProducer<String, String> producer, Random random, int count) throws Exception {
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] bytes = new byte[300];
      random.nextBytes(bytes);
      var record = new ProducerRecord<>("codecs", "k" + random.nextInt(), HexFormat.of().formatHex(bytes));
      record.headers().add("trace", Arrays.copyOf(bytes, 4));
      sent.add(producer.send(record));
      sent.add(producer.send(new ProducerRecord<>("table", "k" + random.nextInt(200), random.nextInt(10) == 0 ? null : "v" + random.nextInt())));
    }
    producer.flush();
    for (var each : sent) each.get();
  }

  static void after(String source, String ottla) throws Exception {
    Admin from = Admin.create(Map.of("bootstrap.servers", source));
    Admin to = Admin.create(Map.of("bootstrap.servers", ottla));
    Set<String> names = from.listTopics().names().get();
    names.remove("__remote_log_metadata");
    Map<String, List<TopicPartition>> topics = new TreeMap<>();
    from.describeTopics(names).allTopicNames().get().forEach((name, topic) ->
        topics.put(name, topic.partitions().stream().map(each -> new TopicPartition(name, each.partition())).toList()));
    for (String name : topics.keySet())
      check("the records of " + name + " are equal at every offset", () -> {
        for (String isolation : List.of("read_committed", "read_uncommitted")) {
          var expected = read(source, topics.get(name), isolation);
          var found = read(ottla, topics.get(name), isolation);
          // Both sides go on compacting. `--verify` has shown that the folder had every record of the source.
          if (name.equals("table")) {
            equal(lastValues(expected), lastValues(found));
            found.keySet().retainAll(expected.keySet());
            expected.keySet().retainAll(found.keySet());
          }
          equal(texts(expected), texts(found));
        }
        for (OffsetSpec spec : List.of(OffsetSpec.earliest(), OffsetSpec.latest()))
          for (TopicPartition partition : topics.get(name))
            equal(from.listOffsets(Map.of(partition, spec)).all().get().get(partition).offset(),
                to.listOffsets(Map.of(partition, spec)).all().get().get(partition).offset());
      });
    check("a group goes on without a gap or a repeat", () -> {
      var committed = from.listConsumerGroupOffsets("readers").partitionsToOffsetAndMetadata().get();
      var rest = read(source, topics.get("codecs"), "read_committed");
      rest.values().removeIf(record -> {
        var position = committed.get(new TopicPartition("codecs", record.partition()));
        return position != null && record.offset() < position.offset();
      });
      List<String> found = new ArrayList<>();
      try (var consumer = consumer(ottla, Map.of("group.id", "readers"))) {
        consumer.subscribe(List.of("codecs"));
        while (consumer.assignment().isEmpty() || !isAt(consumer, consumer.endOffsets(consumer.assignment())))
          consumer.poll(Duration.ofMillis(100)).forEach(record -> found.add(placeOf(record)));
      }
      Collections.sort(found);
      equal(new ArrayList<>(rest.keySet()), found);
    });
    check("a Streams application restores its state and goes on without a gap or a repeat", () -> count(ottla, 2));
    check("a transactional id of the source commits", () -> {
      var producer = transactional(ottla, "first");
      begin(producer, "payments", "at Ottla");
      end(producer, true);
      while (!texts(read(ottla, topics.get("payments"), "read_committed")).toString().contains("at Ottla")) Thread.sleep(100);
    });
  }

  /** Sends words, counts them exactly once with an empty state folder, and requires each count of all runs once. */
  static void count(String servers, int run) throws Exception {
    try (var producer = producer(servers, Map.of())) {
      for (int i = 0; i < WORDS; i++) producer.send(new ProducerRecord<>("words", "w" + i % KEYS, "x"));
    }
    StreamsBuilder builder = new StreamsBuilder();
    builder.stream("words", Consumed.with(Serdes.String(), Serdes.String()))
        .groupByKey()
        .count(Materialized.<String, Long>as(Stores.inMemoryKeyValueStore("totals")).withKeySerde(Serdes.String()).withCachingDisabled())
        .toStream()
        .mapValues(total -> Long.toString(total))
        .to("counts", Produced.with(Serdes.String(), Serdes.String()));
    Properties properties = new Properties();
    Path state = Files.createTempDirectory("streams");
    properties.putAll(Map.of("bootstrap.servers", servers, "application.id", "counter", "processing.guarantee", "exactly_once_v2",
        "state.dir", state.toString()));
    var counts = List.of(new TopicPartition("counts", 0));
    KafkaStreams streams = new KafkaStreams(builder.build(), properties);
    streams.start();
    while (read(servers, counts, "read_committed").size() < run * WORDS) Thread.sleep(300);
    streams.close();
    org.apache.kafka.common.utils.Utils.delete(state.toFile());
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < run * WORDS; i++) expected.add("w" + i % KEYS + "=" + (i / KEYS + 1));
    Collections.sort(expected);
    equal(expected, read(servers, counts, "read_committed").values().stream().map(each -> each.key() + "=" + each.value()).sorted().toList());
  }

  static SortedMap<String, ConsumerRecord<String, String>> read(String servers, List<TopicPartition> partitions, String isolation) {
    SortedMap<String, ConsumerRecord<String, String>> records = new TreeMap<>();
    try (var consumer = consumer(servers, Map.of("isolation.level", isolation))) {
      consumer.assign(partitions);
      var ends = consumer.endOffsets(partitions);
      while (!isAt(consumer, ends))
        for (var record : consumer.poll(Duration.ofMillis(50)))
          if (records.put(placeOf(record), record) != null) throw new AssertionError("twice: " + record);
    }
    return records;
  }

  static boolean isAt(KafkaConsumer<?, ?> consumer, Map<TopicPartition, Long> ends) {
    return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
  }

  static String placeOf(ConsumerRecord<?, ?> record) {
    return record.partition() + ":" + (1_000_000_000L + record.offset());
  }

  static List<String> texts(Map<String, ConsumerRecord<String, String>> records) {
    return records.values().stream().map(ConsumerRecord::toString).toList();
  }

  static Map<String, String> lastValues(Map<String, ConsumerRecord<String, String>> records) {
    Map<String, String> values = new TreeMap<>();
    for (var record : records.values()) values.compute(record.key(), (key, before) -> record.value());
    return values;
  }

  static KafkaProducer<String, String> producer(String servers, Map<String, Object> more) {
    Map<String, Object> configs = new HashMap<>(more);
    configs.put("bootstrap.servers", servers);
    return new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
  }

  static KafkaProducer<String, String> transactional(String servers, String id) {
    var producer = producer(servers, Map.of("transactional.id", id, "transaction.timeout.ms", 900_000, "max.block.ms", 300_000));
    producer.initTransactions();
    return producer;
  }

  static void begin(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(topic, value)).get();
  }

  static void end(KafkaProducer<String, String> producer, boolean commits) {
    if (commits) producer.commitTransaction();
    else producer.abortTransaction();
  }

  static KafkaConsumer<String, String> consumer(String servers, Map<String, Object> more) {
    Map<String, Object> configs = new HashMap<>(more);
    configs.putAll(Map.of("bootstrap.servers", servers, "auto.offset.reset", "earliest", "enable.auto.commit", false, "fetch.max.wait.ms", 50));
    return new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
  }

  static void equal(Object expected, Object found) {
    if (expected.equals(found)) return;
    if (expected instanceof List<?> one && found instanceof List<?> other) {
      for (int i = 0; i < Math.min(one.size(), other.size()); i++) equal(one.get(i), other.get(i));
      equal(one.size() + " items", other.size() + " items");
    }
    throw new AssertionError(found + " instead of " + expected);
  }

  static void check(String what, Work work) {
    try {
      work.run();
      System.out.println("ok " + what);
    } catch (Exception | AssertionError error) {
      System.out.println("FAIL " + what + ": " + error);
    }
  }
}
