package ottla

import (
	"context"
	"strings"
	"testing"
)

func TestAnAttachedTestControlsTheBrokerAndLeavesItRunning(t *testing.T) {
	ctx := context.Background()
	own := Start(t)
	t.Setenv("OTTLA_CONTROL_URL", own.process.controlURL)
	attached := Attach(t)
	if _, err := attached.Produce(ctx, "orders", Record{Value: "coffee"}); err != nil {
		t.Fatal(err)
	}
	if err := attached.Close(); err != nil {
		t.Fatal(err)
	}
	if records, err := own.Records(ctx, "orders"); err != nil || len(records) != 1 {
		t.Fatalf("the broker has %v, %v", records, err)
	}
}

func TestAttachingWithoutAnAddressSaysWhatToDo(t *testing.T) {
	t.Setenv("OTTLA_CONTROL_URL", "")
	if _, err := AttachTo(context.Background(), "", ""); err == nil || !strings.Contains(err.Error(), "ottla run") {
		t.Fatal(err)
	}
}
