package ottla_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"ottla"
)

func TestAStartInsideSynctestFailsWithTheLineToWrite(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if _, err := ottla.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "before synctest.Test") {
			t.Fatalf("got %v", err)
		}
	})
}

func TestABrokerFromBeforeSynctestWorksInside(t *testing.T) {
	broker := ottla.Start(t)
	synctest.Test(t, func(t *testing.T) {
		if err := broker.Reset(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Hour)
	})
}
