package ottla

import (
	"context"
	"testing"
)

// fakeTest runs until end is called, and has its cleanup with the real test.
type fakeTest struct {
	testing.TB
	name      string
	ctx       context.Context
	end       context.CancelFunc
	hasFailed bool
}

func (f *fakeTest) Name() string             { return f.TB.Name() + "/" + f.name }
func (f *fakeTest) Context() context.Context { return f.ctx }
func (f *fakeTest) Error(...any)             { f.hasFailed = true }

func TestParallelTestsCannotClearTheirBroker(t *testing.T) {
	broker := Start(t)
	for _, each := range []struct {
		name, second string
		act          func(first, second *fakeTest) error
		fails        bool
	}{
		{"clear", "ab", func(_, b *fakeTest) error { return broker.Clear(b.ctx) }, true},
		{"reset in a cleanup", "b", func(_, b *fakeTest) error { b.end(); return broker.Reset(b.ctx) }, true},
		{"no clear", "b", func(_, b *fakeTest) error { return broker.ClearFaults(b.ctx) }, false},
		{"a subtest", "a/b", func(_, b *fakeTest) error { return broker.Clear(b.ctx) }, false},
		{"after a deferred unlock", "b", func(a, b *fakeTest) error { a.end(); return broker.Clear(b.ctx) }, false},
	} {
		first, second := &fakeTest{name: "a"}, &fakeTest{name: each.second}
		t.Run(each.name, func(t *testing.T) {
			for _, test := range []*fakeTest{first, second} {
				test.TB = t
				test.ctx, test.end = context.WithCancel(t.Context())
				broker.ReportTo(test)
			}
			if err := each.act(first, second); err != nil {
				t.Fatal(err)
			}
		})
		if first.hasFailed != each.fails || second.hasFailed != each.fails {
			t.Errorf("%s: the failures are %v and %v", each.name, first.hasFailed, second.hasFailed)
		}
	}
}
