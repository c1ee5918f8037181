// Copies orders to bills. Argument: bootstrap servers. All else has its default.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/segmentio/kafka-go"
)

func main() {
	ctx := context.Background()
	brokers := strings.Split(os.Args[1], ",")
	writer := &kafka.Writer{Addr: kafka.TCP(brokers...), Topic: "bills"}
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: brokers, GroupID: "billing", Topic: "orders"})
	for {
		order, err := reader.ReadMessage(ctx)
		if err == nil {
			err = writer.WriteMessages(ctx, kafka.Message{Value: order.Value})
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
