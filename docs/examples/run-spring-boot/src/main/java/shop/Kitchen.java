package shop;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

@SpringBootApplication
public class Kitchen {
    final BlockingQueue<String> made = new LinkedBlockingQueue<>();

    @KafkaListener(topics = "orders", groupId = "kitchen", properties = "auto.offset.reset=earliest")
    void make(String drink) {
        made.add(drink);
    }
}
