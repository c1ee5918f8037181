// Prints the topic of each record of two topics, with franz-go. Argument: bootstrap servers. All else has its default.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(kgo.SeedBrokers(os.Args[1]), kgo.ConsumerGroup("audit"), kgo.ConsumeTopics("events.north", "events.south"))
	if err != nil {
		log.Fatal(err)
	}
	for {
		fetched := client.PollFetches(context.Background())
		fetched.EachRecord(func(event *kgo.Record) { fmt.Println(event.Topic) })
		if err := client.CommitUncommittedOffsets(context.Background()); err != nil {
			log.Print(err)
		}
	}
}
