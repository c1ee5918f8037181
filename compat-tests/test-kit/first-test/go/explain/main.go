// The clients of the suite explain. Arguments: bootstrap servers, and one actor each, as its main.ts describes them.
package main

import (
	"context"
	"crypto/rand"
	"log"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"
)

func act(role, user, password, topic, option string) error {
	ctx := context.Background()
	options := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.SASL(plain.Auth{User: user, Pass: password}.AsMechanism()),
	}
	if role == "consume" {
		options = append(options, kgo.ConsumerGroup(user), kgo.ConsumeTopics(topic))
	}
	switch option {
	case "latest":
		options = append(options, kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
	case "committed":
		options = append(options, kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	case "session":
		options = append(options, kgo.SessionTimeout(4*time.Second))
	case "transaction":
		options = append(options, kgo.TransactionalID(user))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		return err
	}
	for role == "consume" {
		client.PollFetches(ctx)
	}
	value := make([]byte, 5)
	if option == "large" {
		value = make([]byte, 5000)
	}
	rand.Read(value)
	if option == "transaction" {
		if err := client.BeginTransaction(); err != nil {
			return err
		}
		defer client.EndTransaction(ctx, kgo.TryCommit)
	}
	return client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: value}).FirstErr()
}

func main() {
	for _, actor := range os.Args[2:] {
		parts := strings.Split(actor, ",")
		go func() { log.Print(parts[1], ": ", act(parts[0], parts[1], parts[2], parts[3], parts[4])) }()
	}
	time.Sleep(time.Hour)
}
