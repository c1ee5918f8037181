// The consumer of the suite verdicts. Arguments: bootstrap servers, and the name of the topic and the group. All else has its default.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	name := os.Args[2]
	client, err := kgo.NewClient(kgo.SeedBrokers(strings.Split(os.Args[1], ",")...), kgo.ConsumerGroup(name), kgo.ConsumeTopics(name))
	if err != nil {
		log.Fatal(err)
	}
	for {
		client.PollFetches(context.Background()).EachRecord(func(record *kgo.Record) {
			switch string(record.Value) {
			case "crash":
				panic("crash")
			case "hang":
				select {}
			}
		})
	}
}
