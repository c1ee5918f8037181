// Copies orders to bills. Arguments: bootstrap servers, group protocol. All else has its default.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	ctx := context.Background()
	options := []kgo.Opt{kgo.SeedBrokers(strings.Split(os.Args[1], ",")...), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders")}
	if os.Args[2] == "consumer" {
		options = append(options, kgo.ServerSideBalancer())
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		log.Fatal(err)
	}
	for {
		client.PollFetches(ctx).EachRecord(func(order *kgo.Record) {
			if err := client.ProduceSync(ctx, &kgo.Record{Topic: "bills", Value: order.Value}).FirstErr(); err != nil {
				log.Fatal(err)
			}
		})
	}
}
