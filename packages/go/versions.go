package ottla

import (
	"context"
	"testing"
)

// testWithContext is a test of Go 1.24 or newer.
type testWithContext interface {
	testing.TB
	Context() context.Context
}

func contextOf(t testing.TB) context.Context {
	if newer, ok := t.(testWithContext); ok {
		return newer.Context()
	}
	return context.Background()
}
