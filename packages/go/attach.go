package ottla

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Attach uses the broker of "ottla run", "ottla hunt" or "ottla start --control", whose control API is in the variable
// OTTLA_CONTROL_URL. It reports to the test as [Start] does, and leaves the broker running.
func Attach(t testing.TB) *Broker {
	t.Helper()
	broker, err := attach(t.Context(), "", "", func(warning string) { t.Log("ottla: warning: " + warning) })
	if err != nil {
		t.Fatal(err)
	}
	broker.ReportTo(t)
	return broker
}

// AttachTo is [Attach] for TestMain and for another address. An empty url stands for OTTLA_CONTROL_URL, and an empty
// token for OTTLA_CONTROL_TOKEN. [Broker.Close] leaves the broker running.
func AttachTo(ctx context.Context, url, token string) (*Broker, error) {
	return attach(ctx, url, token, func(warning string) { log.Print("ottla: warning: " + warning) })
}

func attach(ctx context.Context, url, token string, report func(warning string)) (*Broker, error) {
	address := strings.TrimSuffix(cmp.Or(url, os.Getenv("OTTLA_CONTROL_URL")), "/")
	if address == "" {
		return nil, errors.New("ottla: there is no broker to attach to, because OTTLA_CONTROL_URL is not set: " +
			"run the tests with \"ottla run -- COMMAND\", or give AttachTo the url of a broker with --control")
	}
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	other := &process{origin: address, controlURL: address, token: cmp.Or(token, os.Getenv("OTTLA_CONTROL_TOKEN")), report: report}
	// With --secure, "ottla run" names a file in the folder of the keys. Any other file has no keys beside it.
	if file := os.Getenv("OTTLA_COMMAND_CONFIG"); url == "" && file != "" {
		other.security, _ = readSecurity(filepath.Dir(file))
	}
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	broker, err := connect(ctx, other, "")
	if err != nil {
		return nil, fmt.Errorf("cannot attach to %s: %w", address, err)
	}
	return broker, nil
}
