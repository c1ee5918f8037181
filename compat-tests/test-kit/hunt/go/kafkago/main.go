// A service that writes a bill for each order. With the argument "last", a group without offsets begins at the end.
package main

import (
	"context"
	"log"
	"os"
	"strings"
	"time"

	"github.com/segmentio/kafka-go"
)

func main() {
	brokers := strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	start := kafka.FirstOffset
	if os.Args[1] == "last" {
		start = kafka.LastOffset
	}
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: brokers, GroupID: "billing", Topic: "orders", StartOffset: start,
		MaxWait: 200 * time.Millisecond, JoinGroupBackoff: 500 * time.Millisecond,
	})
	writer := &kafka.Writer{
		Addr: kafka.TCP(brokers...), Topic: "bills", RequiredAcks: kafka.RequireAll, BatchTimeout: time.Millisecond,
	}
	ctx := context.Background()
	for {
		order, err := reader.FetchMessage(ctx)
		if err != nil {
			log.Print(err)
			continue
		}
		for writer.WriteMessages(ctx, kafka.Message{Key: order.Key, Value: order.Value}) != nil {
			time.Sleep(100 * time.Millisecond)
		}
		if err := reader.CommitMessages(ctx, order); err != nil {
			log.Print(err)
		}
	}
}
