package ottla

import (
	"context"
	"strings"
	"sync"
	"testing"
)

// overlaps finds the tests that run at the same time while their broker is cleared.
type overlaps struct {
	mutex sync.Mutex
	// isAffected has an entry for each test until its cleanup.
	isAffected map[*testing.TB]bool
}

func (o *overlaps) watch(t testing.TB) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	if o.isAffected == nil {
		o.isAffected = map[*testing.TB]bool{}
	}
	o.isAffected[&t] = false
	t.Cleanup(func() {
		o.mutex.Lock()
		defer o.mutex.Unlock()
		if o.isAffected[&t] {
			t.Error("ottla: Clear, Reset or Restore has removed the records of parallel tests; give each its own " +
				"broker with Start or Fork. If they take turns, call ReportTo after t.Parallel and after taking the lock")
		}
		delete(o.isAffected, &t)
	})
}

// noteClear takes the context of the call.
func (o *overlaps) noteClear(ctx context.Context) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	paths := map[*testing.TB]string{}
	for test := range o.isAffected {
		// A test that has returned may have released its lock, so it counts only if its cleanup is the caller.
		if t := *test; t.Context().Err() == nil || t.Context().Done() == ctx.Done() {
			paths[test] = t.Name() + "/"
		}
	}
	for test, path := range paths {
		for _, other := range paths {
			if !strings.HasPrefix(path, other) && !strings.HasPrefix(other, path) {
				o.isAffected[test] = true
			}
		}
	}
}
