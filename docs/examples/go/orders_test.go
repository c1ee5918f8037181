package shop

import (
	"context"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"ottla"
)

func TestAnOrderIsPublished(t *testing.T) {
	ctx := context.Background()
	broker := ottla.Start(t, ottla.WithTopics("orders"))
	client, err := kgo.NewClient(kgo.SeedBrokers(broker.Addresses...))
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
}
