// Sends numbered orders with Sarama's asynchronous producer. The argument selects the settings.
package main

import (
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

const orders = 60

func main() {
	config := sarama.NewConfig()
	config.Version = sarama.V2_6_0_0
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Net.MaxOpenRequests = 1
	brokers := strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	switch os.Args[1] {
	case "ordered":
		// One open request should keep the order without idempotence.
		sendAsynchronously(brokers, config)
	case "idempotent":
		config.Producer.Idempotent = true
		sendAsynchronously(brokers, config)
	default:
		sendOneByOne(brokers, config)
	}
}

func order(number int) *sarama.ProducerMessage {
	value := sarama.StringEncoder(fmt.Sprint("order ", number))
	return &sarama.ProducerMessage{Topic: "orders", Key: sarama.StringEncoder("shop"), Value: value}
}

func sendAsynchronously(brokers []string, config *sarama.Config) {
	config.Producer.Retry.Max = 100
	producer, err := sarama.NewAsyncProducer(brokers, config)
	if err != nil {
		log.Fatal(err)
	}
	done := make(chan struct{})
	go func() {
		for err := range producer.Errors() {
			log.Print(err)
		}
		close(done)
	}()
	for number := range orders {
		producer.Input() <- order(number)
		time.Sleep(10 * time.Millisecond)
	}
	producer.AsyncClose()
	<-done
}

func sendOneByOne(brokers []string, config *sarama.Config) {
	config.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer(brokers, config)
	if err != nil {
		log.Fatal(err)
	}
	defer producer.Close()
	for number := 0; number < orders; {
		if _, _, err := producer.SendMessage(order(number)); err == nil {
			number++
		} else {
			time.Sleep(100 * time.Millisecond)
		}
	}
}
