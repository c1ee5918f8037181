package ottla_test

import (
	"strings"
	"testing"

	"ottla"
)

func TestABrokerStartsWithTopicsAndAdvisesThem(t *testing.T) {
	broker := ottla.Start(t, ottla.WithTopics("orders"), ottla.WithTopic(ottla.Topic{Name: "bills", Partitions: 3}))
	equal(t, broker.Reset(t.Context()), nil)
	for _, name := range []string{"orders", "bills"} {
		equal(t, broker.WaitForTopic(t.Context(), name, ottla.Timeout(0)), nil)
	}
	_, err := broker.WaitForRecords(t.Context(), "payments", ottla.Record{}, ottla.Timeout(0))
	equal(t, strings.Contains(err.Error(), `ottla.WithTopics("payments")`), true)
}
