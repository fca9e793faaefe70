// Uses topics with one partition on two brokers. Each input line is a command, and gets one result line.
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

public class KafkaClient {
  static final String TOPIC = "events";
  static final String GROUP = "application";
  static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  static final Properties SETTINGS = new Properties();

  public static void main(String[] arguments) throws Exception {
    SETTINGS.put("bootstrap.servers", arguments[0]);
    BufferedReader input = new BufferedReader(new InputStreamReader(System.in));
    for (String line; (line = input.readLine()) != null; ) {
      try (Admin admin = Admin.create(SETTINGS)) {
        System.out.println("result " + execute(admin, line.split(" ")));
      } catch (Exception failure) {
        System.out.println("result " + failure);
      }
    }
  }

  static Object execute(Admin admin, String[] command) throws Exception {
    return switch (command[0]) {
      case "brokers" -> admin.describeCluster().nodes().get().size();
      case "create" -> admin.createTopics(Set.of(new NewTopic(command[1], 1, (short) 2))).replicationFactor(command[1]).get();
      case "delete" -> admin.deleteTopics(Set.of(command[1])).all().thenApply(nothing -> "deleted").get();
      case "in-sync" -> countInSyncReplicas(admin);
      case "append" -> append(new TopicPartition(command[1], 0), command[2]);
      case "positions" -> admin.listConsumerGroupOffsets(GROUP).partitionsToOffsetAndMetadata().get().size();
      case "elect" -> elect(admin, Integer.parseInt(command[1]));
      case "consume" -> consume();
      default -> throw new IllegalArgumentException(command[0]);
    };
  }

  // Requests a leader change without a restart, and returns the leader that the brokers currently report.
  static int elect(Admin admin, int broker) throws Exception {
    var order = new NewPartitionReassignment(List.of(broker, 1 - broker));
    admin.alterPartitionReassignments(Map.of(PARTITION, Optional.of(order))).all().get();
    admin.electLeaders(ElectionType.PREFERRED, Set.of(PARTITION)).partitions().get();
    return admin.describeTopics(Set.of(TOPIC)).topicNameValues().get(TOPIC).get().partitions().get(0).leader().id();
  }

  // Returns the lowest count among all topics, including the topic that stores the group's position.
  static int countInSyncReplicas(Admin admin) throws Exception {
    var names = admin.listTopics(new ListTopicsOptions().listInternal(true)).names().get();
    var topics = admin.describeTopics(names).allTopicNames().get().values();
    return topics.stream().mapToInt(topic -> topic.partitions().get(0).isr().size()).min().orElse(0);
  }

  // Returns the messages that the consumer group has not read yet, and commits its position with the leader epoch.
  static String consume() {
    Properties settings = new Properties();
    settings.putAll(SETTINGS);
    settings.put("group.id", GROUP);
    settings.put("auto.offset.reset", "earliest");
    try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.subscribe(Set.of(TOPIC));
      String messages = readUntil(consumer, PARTITION, consumer.endOffsets(Set.of(PARTITION)).get(PARTITION));
      consumer.commitSync();
      return messages;
    }
  }

  // Sends a message with a new producer ID, and returns all messages of the topic.
  static String append(TopicPartition partition, String message) throws Exception {
    try (var producer = new KafkaProducer<>(SETTINGS, new StringSerializer(), new StringSerializer());
        var consumer = new KafkaConsumer<>(SETTINGS, new StringDeserializer(), new StringDeserializer())) {
      long offset = producer.send(new ProducerRecord<>(partition.topic(), message)).get().offset();
      consumer.assign(Set.of(partition));
      consumer.seek(partition, 0);
      return readUntil(consumer, partition, offset + 1);
    }
  }

  static String readUntil(KafkaConsumer<String, String> consumer, TopicPartition partition, long endOffset) {
    StringJoiner messages = new StringJoiner(" ");
    do {
      var records = consumer.poll(Duration.ofSeconds(60));
      if (records.isEmpty()) throw new IllegalStateException("cannot read beyond: " + messages);
      records.forEach(record -> messages.add(record.value()));
    } while (consumer.position(partition) < endOffset);
    return messages.toString();
  }
}
