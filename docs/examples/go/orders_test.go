package shop

import (
	"context"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"ottla"
)

func TestAnOrderIsPublishedAndRead(t *testing.T) {
	broker := ottla.Start(t)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if err := broker.CreateTopics(ctx, ottla.Topic{Name: "orders"}); err != nil {
		t.Fatal(err)
	}
	client, err := kgo.NewClient(
		kgo.SeedBrokers(broker.Addresses...),
		kgo.ConsumerGroup("kitchen"),
		kgo.ConsumeTopics("orders"),
	)
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()

	order := &kgo.Record{Topic: "orders", Key: []byte("1"), Value: []byte("coffee")}
	if err := client.ProduceSync(ctx, order).FirstErr(); err != nil {
		t.Fatal(err)
	}
	if _, err := broker.WaitForRecords(ctx, "orders", ottla.Record{Key: "1", Value: "coffee"}); err != nil {
		t.Fatal(err)
	}

	fetches := client.PollFetches(ctx)
	if err := fetches.Err(); err != nil {
		t.Fatal(err)
	}
	if value := string(fetches.Records()[0].Value); value != "coffee" {
		t.Fatalf("the kitchen has read %q", value)
	}
}
