package shop;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.kafka.annotation.KafkaListener;

@SpringBootApplication
public class Kitchen {
    private final List<String> made = new CopyOnWriteArrayList<>();

    @KafkaListener(topics = "orders", groupId = "kitchen")
    void make(String drink) {
        made.add(drink);
    }

    public List<String> made() {
        return made;
    }
}
