package shop

import (
	"context"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"ottla"
)

// runKitchen returns the cooked orders when the client is closed.
func runKitchen(client *kgo.Client) (cooked []string) {
	for {
		fetches := client.PollFetches(context.Background())
		if fetches.IsClientClosed() {
			return cooked
		}
		fetches.EachRecord(func(order *kgo.Record) { cooked = append(cooked, string(order.Value)) })
	}
}

func TestTheKitchenCooksEachOrder(t *testing.T) {
	ctx := context.Background()
	broker := ottla.Start(t, ottla.WithTopics("orders"))
	client, err := kgo.NewClient(kgo.SeedBrokers(broker.Addresses...), kgo.ConsumerGroup("kitchen"), kgo.ConsumeTopics("orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	done := make(chan []string, 1)
	go func() { done <- runKitchen(client) }()

	if _, err := broker.WaitForGroup(ctx, "kitchen"); err != nil {
		t.Fatal(err)
	}
	if _, err := broker.Produce(ctx, "orders", ottla.Record{Value: "coffee"}, ottla.Record{Value: "tea"}); err != nil {
		t.Fatal(err)
	}
	if err := broker.WaitForZeroLag(ctx, "kitchen"); err != nil {
		t.Fatal(err)
	}

	client.Close()
	if cooked := <-done; !slices.Equal(cooked, []string{"coffee", "tea"}) {
		t.Fatalf("the kitchen has cooked %q", cooked)
	}
}
